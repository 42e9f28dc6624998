<?xml version="1.0" encoding="utf-8"?>
<revocation version="1">
  <revocationDate>2026-12-27T10:26:30.7332114Z</revocationDate>
  <key id="01390011-b96a-41c9-a597-c83d6f4f8c40" />
  <reason>It has leaked.</reason>
</revocation>

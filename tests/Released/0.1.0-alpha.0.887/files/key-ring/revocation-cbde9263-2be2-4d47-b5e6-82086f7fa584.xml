<revocation version="1">
  <revocationDate>2026-12-29T11:22:59.9993164Z</revocationDate>
  <key id="cbde9263-2be2-4d47-b5e6-82086f7fa584" />
  <reason>It has leaked.</reason>
</revocation>

# Reads the code of the production guide, so that the test runs what a reader would copy.
# shellcheck shell=bash

repository=$PWD

# block TEXT: prints the first code block that contains the text, with the names that the page tells a user of the template to write.
block() {
    awk -v text="$1" '
        /^```/ { if (inside && index(code, text)) { printf "%s", code; found = 1; exit } inside = !inside; code = ""; next }
        inside { code = code $0 "\n" }
        END { if (!found) { print "docs/production.md has no block with " text > "/dev/stderr"; exit 1 } }' "$repository/docs/production.md" |
        sed 's/PeerList/Board/g; s/Shop/DefaultConnection/g'
}

# follow TEXT: runs the commands of that block.
follow() {
    local commands
    commands=$(block "$1")
    bash -euo pipefail -c "$commands"
}

# A customer who places orders through nginx. Each order is a POST that the application stores in PostgreSQL.
# shellcheck shell=bash

# Each finished order adds a line with its number and its status to this file.
answers=/run/answers

query() {
    psql --quiet --tuples-only --no-align --username postgres --dbname shop --command "$1"
}

# An order does not wait for the order before it, because an instance that joins holds its requests.
place_orders() {
    local number=0
    while [ -e /run/ordering ] && ((number < 5000)); do
        number=$((number + 1))
        curl --silent --output /dev/null --write-out "$number %{http_code}\n" --max-time 30 --data '' "http://10.0.0.9/orders/$number" >>"$answers" &
        sleep 0.2
    done
    wait
}

# has_answers COUNT [STATUS]
has_answers() {
    (($(grep -c " ${2:-}" "$answers") >= $1))
}

# order_during COMMAND...: places five orders a second. Each must be either answered and stored once, or refused and not stored.
order_during() {
    local customer unclear
    query 'TRUNCATE orders'
    : >"$answers"
    touch /run/ordering
    place_orders &
    customer=$!
    "$@"
    rm /run/ordering
    wait "$customer"

    unclear=$(grep -vE ' (200|502|503)$' "$answers") && fail "these orders were neither accepted nor refused: $unclear"
    diff <(awk '$2 == 200 { print $1 }' "$answers" | sort -n) <(query 'SELECT number FROM orders ORDER BY number') ||
        fail 'the accepted orders (<) differ from the stored orders (>)'
    has_answers 1 200 || fail 'no order was accepted'
    echo "$(grep -c ' 200' "$answers") orders were accepted and stored once, and $(grep -vc ' 200' "$answers") were refused and not stored"
}

# serve_during COMMAND...: no order and no visit may be refused while the command runs.
serve_during() {
    order_during visit_during "$@"
    ! grep -v ' 200' "$answers" || fail 'these orders were refused'
}

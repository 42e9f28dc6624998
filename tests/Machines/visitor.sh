# A user of the Blazor template, who reaches the application through nginx.
# shellcheck shell=bash

site=http://10.0.0.9
account=(--data-urlencode Input.Email=ann@example.org --data-urlencode 'Input.Password=Secret-123')

browse() {
    curl --fail --silent --show-error --location --max-time "${patience:-10}" --cookie /run/cookies --cookie-jar /run/cookies "$@"
}

register() {
    local link
    link=$(browse "$site/Account/Register" --data _handler=register "${account[@]}" --data-urlencode 'Input.ConfirmPassword=Secret-123' |
        grep -oP 'href="\K[^"]*ConfirmEmail[^"]*')
    browse "${link//&amp;/\&}" >/dev/null
}

log_in() {
    rm -f /run/cookies
    browse "$site/Account/Login" --data _handler=login "${account[@]}" >/dev/null
    is_logged_in || fail 'the login has failed'
}

is_logged_in() {
    local page
    page=$(browse "$site/auth") && [[ $page == *'Hello ann@example.org'* ]]
}

# The negotiation and the first poll go to different instances, so the poll succeeds only with affinity.
opens_circuit() {
    local script token
    script=$(browse "$site" | grep -oP 'src="\K_framework/blazor[^"]*')
    browse "$site/$script" >/dev/null
    token=$(browse --data '' 'http://10.0.0.1:8080/_blazor/negotiate?negotiateVersion=1' | jq -r .connectionToken)
    browse "http://10.0.0.2:8080/_blazor?id=$token"
}

# visit_during COMMAND...: loads a page that needs the login ten times a second, and fails if one of those requests does.
# A request may take $patience seconds, by default 10.
visit_during() {
    touch /run/visiting

    (
        local visits=0
        while [ -e /run/visiting ]; do
            is_logged_in || fail "request $((visits + 1)) of the visitor has failed"
            visits=$((visits + 1))
            sleep 0.1
        done
        echo "all $visits requests of the visitor have succeeded"
    ) &

    local visitor=$!
    "$@"
    rm /run/visiting
    wait "$visitor"
}

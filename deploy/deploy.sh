#!/usr/bin/env bash
# Deploys a published application to machines that have web.service, one machine at a time.
# If an instance does not become ready, the script stops that instance, and leaves the later machines unchanged.
#
#     deploy.sh FOLDER MACHINE...
set -euo pipefail

if (($# < 2)) || [ ! -d "$1" ]; then
    echo 'usage: deploy.sh FOLDER MACHINE..., where FOLDER is the output of dotnet publish' >&2
    exit 2
fi

for machine in "${@:2}"; do
    echo "Deploying to $machine"

    # The files are copied before the stop, so the instance is down only for its restart.
    # All files become executable, because a folder from Windows or from a build artifact has lost its execute bits.
    tar --create --directory "$1" . | ssh "root@$machine" '
        set -e
        rm -rf /opt/web.new
        mkdir /opt/web.new
        tar --extract --no-same-owner --directory /opt/web.new
        chgrp -R web /opt/web.new
        chmod -R ug+rx,go-w /opt/web.new
        systemctl stop web
        rm -rf /opt/web
        mv /opt/web.new /opt/web'

    # The status is compared, because curl also succeeds with a redirect, as to a login page.
    status=$(ssh "root@$machine" 'systemctl start web && curl --fail --silent --output /dev/null --write-out "%{http_code}" --max-time 10 \
        --retry 180 --retry-delay 1 --retry-max-time 180 --retry-all-errors http://127.0.0.1:8080/ready') || true

    if [ "$status" != 200 ]; then
        echo "$machine is not ready: /ready has the status ${status:-000}. Read its log with 'journalctl --unit web'. The later machines are unchanged." >&2

        # nginx asks no health check, so a running instance would keep getting its share of the requests.
        ssh "root@$machine" 'systemctl stop web'
        echo "The instance on $machine is stopped. Deploy a working version to start it again." >&2
        exit 1
    fi
done

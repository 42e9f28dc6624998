# The three machines of the production guide, and the network 10.0.0.0/24 on which this shell is 10.0.0.9.
# Each machine is a container whose disk is a copy-on-write view of this machine's files.
# shellcheck shell=bash

disks=/run/disks

# wait_for SECONDS COMMAND...
wait_for() {
    local deadline=$((SECONDS + $1))
    until "${@:2}" >/dev/null 2>&1; do
        ((SECONDS < deadline)) || fail "'${*:2}' has not succeeded within $1 s"
        sleep 0.5
    done
}

fail() {
    echo "FAILED: $*" >&2
    exit 1
}

create_network() {
    local path
    [[ $(</proc/1/comm) == timeout && -z $(ip route) ]] || fail 'run .ci/machines instead, because this script changes mounts and the network'
    for path in /run /dev/shm /var/{lib,log}/nginx; do mount -t tmpfs none "$path"; done
    mkdir "$disks" /run/ssh
    ip link set lo up
    # Without an address of its own, a bridge takes that of a machine, and changes it when the machine goes.
    ip link add lan address 02:00:00:00:00:09 type bridge
    ip address add 10.0.0.9/24 dev lan
    ip link set lan up

    # The deployment script calls ssh without options, and the user's own keys must stay out of the test.
    ssh-keygen -q -t ed25519 -N '' -f /run/ssh/key
    local options='-F none -i /run/ssh/key -o BatchMode=yes -o ConnectTimeout=2 -o LogLevel=ERROR -o StrictHostKeyChecking=no -o UserKnownHostsFile=/dev/null'
    printf '#!/bin/sh\nexec %s %s "$@"\n' "$(command -v ssh)" "$options" >/run/ssh/ssh
    chmod +x /run/ssh/ssh
    PATH=/run/ssh:$PATH
    unset {http,https,all}_proxy {HTTP,HTTPS,ALL}_PROXY
}

# create_machine NUMBER: a machine that starts only its SSH server.
create_machine() {
    local disk=$disks/$1 root=$disks/$1/root path
    mkdir -p "$disk"/{changes,work,root}
    mount -t overlay overlay -o "lowerdir=/,upperdir=$disk/changes,workdir=$disk/work" "$root"

    for path in etc/{systemd/system,machine-id,dropbear} var/{log,lib/dbus} root; do
        [[ $(realpath -m "$root/$path") == "$root"/* ]] || fail "/$path is a link that leaves the machine's disk"
    done

    rm -rf "$root"/etc/{systemd/system/*,rc?.d,hostname,fstab} "$root"/var/{log/journal,lib/dbus/machine-id} "$root/root/.ssh"
    mkdir -p "$root"/{etc/dropbear,etc/systemd/system/multi-user.target.wants,root/.ssh,var/log/journal}
    printf '%032d\n' "$1" >"$root/etc/machine-id"
    cp /run/ssh/key.pub "$root/root/.ssh/authorized_keys"
    printf '[Service]\nExecStart=/usr/sbin/dropbear -F -R -s\n' >"$root/etc/systemd/system/dropbear.service"
    ln -s ../dropbear.service "$root/etc/systemd/system/multi-user.target.wants"

    ip netns add "web$1"
    ip link add "web$1" master lan type veth peer name eth0 netns "web$1"
    ip -n "web$1" address add "10.0.0.$1/24" dev eth0
    ip -n "web$1" link set eth0 up
    ip -n "web$1" link set lo up
}

# boot NUMBER CONTROL_GROUP...
boot() {
    local group dotnet
    dotnet=$(dirname "$(realpath "$(command -v dotnet)")")

    (
        for group in "${@:2}"; do
            group=$(mktemp -d -p "$group")
            chmod 755 "$group"
            echo 0 >"$group/cgroup.procs"
            [ ! -e "$group/cpu.max" ] && [ ! -e "$group/cpu.cfs_quota_us" ] || ln -sfn "$group" "$disks/$1/cpu"
        done

        exec systemd-nspawn --quiet --boot --keep-unit --register=no --console=passive --link-journal=no --resolv-conf=off --timezone=off \
            --machine "web$1" --directory "$disks/$1/root" --network-namespace-path "/run/netns/web$1" --bind-ro "$dotnet:/usr/share/dotnet"
    ) >>"$disks/$1/console.log" 2>&1 &
    echo $! >"$disks/$1/pid"
    ip link set "web$1" up
    wait_for 60 on "$1" true
}

# on NUMBER COMMAND: runs a command as root on a machine.
on() {
    # shellcheck disable=SC2029
    ssh "root@10.0.0.$1" "$2"
}

# limit_processor NUMBER QUOTA: gives a running machine that many microseconds in each 100 ms, or no limit for "max".
# The limit is set from outside, because systemd in a container ignores CPUQuota if the host has version 1 of control groups.
limit_processor() {
    local group=$disks/$1/cpu
    [ -e "$group" ] || fail 'the control groups of this machine cannot limit processor time'
    if [ -e "$group/cpu.max" ]; then echo "$2" >"$group/cpu.max"; else echo "${2/max/-1}" >"$group/cpu.cfs_quota_us"; fi
}

was_throttled() {
    grep -q '^nr_throttled [1-9]' "$disks/$1/cpu/cpu.stat"
}

# The rules belong to the machine's network, so they outlast a restart.
drop_swim_ports() {
    ip netns exec "web$1" nft 'table inet firewall {
        chain input { type filter hook input priority 0; iif eth0 meta l4proto { tcp, udp } th dport { 7946, 7947 } drop; }
        chain output { type filter hook output priority 0; oif eth0 meta l4proto { tcp, udp } th dport { 7946, 7947 } drop; }
    }'
}

open_swim_ports() {
    ip netns exec "web$1" nft delete table inet firewall
}

shut_down() {
    on "$1" 'systemctl poweroff' || true # The shutdown can end the connection before the command has returned.
    wait "$(<"$disks/$1/pid")"
    ip link set "web$1" down
}

# The link goes first, so that no packet announces the end of the processes.
cut_power() {
    ip link set "web$1" down
    pkill -KILL -P "$(<"$disks/$1/pid")"
    wait "$(<"$disks/$1/pid")" || true
}

# log_of NUMBER [OPTION...]: the log of the application, also on a machine that is off.
log_of() {
    journalctl --quiet --directory "$disks/$1/root/var/log/journal" --unit web "${@:2}"
}

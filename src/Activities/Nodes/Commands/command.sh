#!/bin/bash
# Runs a user's command in a systemd unit, which outlives the SSH connection.
# The unit creates the command's folder first. That succeeds once, so no command starts twice.
set -u
action=$2 unit=$1-$3
root=/var/lib/masterplan/commands
state=$root/$3
work=/run/masterplan/commands/$3

is_active() {
    case $(systemctl is-active "$unit") in
        active | activating | deactivating) return 0 ;;
        *) return 1 ;;
    esac
}

execute() {
    HOME=/root PATH=$PATH:/opt/bin timeout --kill-after=10 "$1" bash -e "$work/script" &
    local group=$! code=0
    wait "$group" 2>/dev/null || code=$?
    # A process in the background would keep the output open.
    kill -KILL -- "-$group" 2>/dev/null
    if [[ $code =~ ^(124|137)$ && $SECONDS -ge $1 ]]; then
        echo timeout >"$state/result.new"
    else
        echo "ended $code" >"$state/result.new"
    fi
}

case $action in
    start)
        install -d -m 0700 "$root" || exit 1
        find "$root" -mindepth 1 -maxdepth 1 -mtime +30 -exec rm -rf {} +
        is_active || systemd-run --quiet --collect --unit="$unit" \
            --property=OOMPolicy=continue --property=IgnoreSIGPIPE=no --property=TimeoutStopSec=10 \
            --property="ExecStopPost=rm -rf $work" -- bash "$work/runner" "$1" run "$3" "$4"
        ;;
    run)
        mkdir "$state" && sync "$state" "$root" || exit 1
        execute "$4" 2>&1 | timeout "$(($4 + 30))" tail -c 32768 >"$state/output"
        sync "$state/output" "$state/result.new"
        mv "$state/result.new" "$state/result"
        sync "$state"
        ;;
    read)
        if is_active; then
            echo running
        elif [[ -s $state/result ]]; then
            cat "$state/result" "$state/output"
        elif [[ -d $state ]]; then
            echo lost
        else
            echo absent
        fi
        ;;
    stop)
        ! is_active || systemctl stop "$unit"
        rm -rf "$state" "$work"
        ;;
esac

#!/bin/bash
# Finds faults of a node that its kubelet does not report, and changes nothing.
# Arguments: masterplan-vitals, and the folders in which the node's programs write.
# Output: a line with a kind and a subject for each fault, and "read" at the end.
export LC_ALL=C
shift

# A new pod needs about this many inodes, blocks and processes.
least=16

check_folder() {
    local blocks inodes free_inodes
    [[ -d $1 ]] || return 0
    read -r blocks inodes free_inodes < <(stat -f -c '%f %c %d' "$1") || exit
    if [[ ! -w $1 ]]; then
        echo "read-only $1"
    elif ((inodes > 0 && free_inodes < least)); then
        echo "no-inodes $1"
    elif ((blocks < least)); then
        echo "no-space $1"
    fi
}

check_processes() {
    local used most
    read -r used <"$1/pids.current" && read -r most <"$1/pids.max" || return 0
    if [[ $most != max ]] && ((most - used < least)); then
        echo "no-processes $used of $most"
    fi
}

# A new kube-proxy takes an emptied chain of an endpoint for complete (kubernetes/kubernetes#130119).
# The node's own nft may be too old for that table.
check_services() {
    local proxy
    read -r proxy < <(crictl ps --quiet --name '^kube-proxy$') || return 0
    timeout 5 crictl exec "$proxy" nft list table ip kube-proxy | awk -v proxy="${proxy:0:13}" '
        $1 == "}" && opened ~ /^endpoint-/ { empty[opened] = 1 }
        { opened = $1 == "chain" ? $2 : "" }
        { gsub(/,/, ""); for (i = 1; i < NF; i++) if ($i == "goto") used[$(i + 1)] = 1 }
        END { for (chain in empty) if (chain in used) print "empty-chain", proxy, chain }'
}

# Running pods need none of these, so an idle node shows no symptom.
check_runtime() {
    local program path image
    [[ -d /run/containerd/io.containerd.runtime.v2.task ]] || return 0
    for program in runc containerd-shim-runc-v2; do
        path=$(type -P "$program")
        [[ -x $path && -s $path ]] || echo "no-runtime $program"
    done

    image=$(awk '$1 == "sandbox" { print substr($3, 2, length($3) - 2) }' /etc/containerd/config.toml)
    if [[ $(crictl inspecti --quiet "$image" 2>&1) == *"no such image"* ]]; then
        echo "no-pause $image"
    fi
}

# containerd uses only the first configuration.
check_network() {
    local file pattern='"type": *"([^"]+)"'
    for file in /etc/cni/net.d/*; do
        [[ $file == *.conf || $file == *.conflist || $file == *.json ]] || continue
        [[ $(<"$file") =~ $pattern && -x /opt/cni/bin/${BASH_REMATCH[1]} ]] || echo "no-plugin $file"
        return
    done
}

main() {
    local folder
    for folder in "$@"; do
        check_folder "$folder"
    done

    check_processes /sys/fs/cgroup/kubepods.slice
    check_processes /sys/fs/cgroup/pids/kubepods.slice
    check_runtime
    check_network
    check_services
    echo read
}

main "$@" </dev/null 2>/dev/null

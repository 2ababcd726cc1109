#!/bin/bash
# Sends test traffic from one node, and changes nothing.
# Arguments: traffic-probe NODE_ADDRESS POD_UID POD_ADDRESS DNS_NAME KIND,ADDRESS,TARGET...
# Output: lines of a key and a value. The key of a test is its argument, and the value is its exit code and error.
export LC_ALL=C
shopt -s nullglob
node_address=$2 pod_uid=$3 pod_address=$4 dns_name=$5
shift 5
in_pod=()
seconds=1

# The control group names the pod. Unlike crictl, this works while containerd hangs.
find_pod() {
    local file
    while read -r file; do
        in_pod=(nsenter "--net=${file%cgroup}ns/net")
        if [[ $("${in_pod[@]}" ip -4 -o address show to "$pod_address") ]]; then
            echo "pod $pod_uid"
            return
        fi
    done < <(grep -ls "${pod_uid//-/[-_]}" /proc/[0-9]*/cgroup)
    in_pod=()
}

# The functions up to run_test take an address, a port if they need one, and the command that enters a pod.
connects() {
    "${@:3}" timeout "$seconds" bash -c ": </dev/tcp/$1/$2"
}

# A refusal proves both directions too.
reaches() {
    local error
    error=$(connects "$@" 2>&1) || [[ $error == *refused* ]]
}

pings() {
    "${@:2}" ping -n -q -c 1 -W "$seconds" -s "${payload:-56}" "$1" >/dev/null
}

# Cilium sets the MTU on the route, flannel on the interface.
pings_at_full_size() {
    local way
    way=$("${@:2}" ip -o route get "$1")
    [[ $way != *mtu* && $way =~ dev\ ([^ ]+) ]] && way=$("${@:2}" ip -o link show "${BASH_REMATCH[1]}")
    [[ $way =~ mtu\ ([0-9]+) ]] && payload=$((BASH_REMATCH[1] - 28)) pings "$@"
}

answers() {
    "${@:2}" curl --silent --show-error --insecure --noproxy '*' --max-time "$seconds" --output /dev/null "$1"
}

resolves() {
    local answer
    answer=$("${@:2}" dig +tries=1 "+time=$seconds" "@$1" "$dns_name") || return
    [[ $answer == *"status: NOERROR"* && $answer == *"ANSWER SECTION"* ]] && return
    [[ $answer =~ status:\ ([A-Z]+) ]] && echo "no address, status ${BASH_REMATCH[1]}"
    return 1
}

run_test() {
    local address=${1#*,}
    address=${address%,*}
    case ${1%%,*} in
        # The kubelet logs an error for each connection without a TLS handshake.
        node) answers "https://$address:10250/healthz" || { (($? != 28)) && reaches "$address" 10250; } ;;
        pod) pings "$address" "${in_pod[@]}" && reaches "$address" 9 "${in_pod[@]}" ;;
        full-size) pings_at_full_size "$address" "${in_pod[@]}" ;;
        webhook | new-endpoint) reaches "$address" 9 ;;
        service) connects "$address" 443 ;;
        api) answers "https://$address/livez" "${in_pod[@]}" ;;
        dns) resolves "$address" "${in_pod[@]}" ;;
        dns-server) resolves "$address" ;;
        ingress) answers "http://$address/.masterplan/ready" ;;
    esac
}

# Several attempts, because a Service may choose a backend that is just stopping.
retry() {
    local results delay error
    results=$(for delay in 0 0.2 0.4 0.6; do
        {
            sleep "$delay"
            error=$(seconds=2 run_test "$1" 2>&1)
            echo "$? ${error##*$'\n'}"
        } &
    done | sort -n)
    echo "$1 ${results%%$'\n'*}"
}

# Each line has the rule's counters, its table and the rule. Those of the cluster's own programs are left out.
dropping_rules() {
    iptables-save -c | awk '/^\*/ { table = substr($0, 2) }
        /-j (DROP|REJECT|NOTRACK|CT --notrack)/ && !/KUBE-|CILIUM|169\.254\.169\.254/ { $2 = table; print }'
}

describe_network() {
    local link name routes settings=/proc/sys/net addresses=(/var/lib/cni/networks/cbr0/[0-9]*)
    read -r _ link _ < <(ip -4 -o address show to "$node_address")
    echo "link $link"
    echo "mtu $(<"/sys/class/net/$link/mtu")"
    echo "connections $(<$settings/netfilter/nf_conntrack_count)"
    echo "most-connections $(<$settings/netfilter/nf_conntrack_max)"
    mapfile -t routes < <(ip -4 route show dev flannel.1)
    echo "routes ${#routes[@]}"
    echo "addresses ${#addresses[@]}"

    # The bridge is created with the node's first pod, and takes the default then.
    for name in all "$link" flannel.1 cni0; do
        [[ $name == cni0 && ! -d $settings/ipv4/conf/cni0 ]] && name=default
        [[ -d $settings/ipv4/conf/$name && $(<"$settings/ipv4/conf/$name/forwarding") == 0 ]] && echo "no-forwarding $name"
    done
}

main() {
    local test rules failed=()
    local -A started
    [[ $pod_uid ]] && find_pod
    for test; do
        run_test "$test" >/dev/null &
        started[$test]=$!
    done
    describe_network
    for test; do
        if wait "${started[$test]}"; then echo "$test 0"; else failed+=("$test"); fi
    done
    ((${#failed[@]})) || return 0

    rules=$(dropping_rules)
    for test in "${failed[@]}"; do
        retry "$test" &
    done
    wait
    dropping_rules | grep -vxF "$rules" | sed 's/^[^ ]*/drops/'
    connects 127.0.0.1 10256 || echo "kube-proxy stopped"
}

main "$@" </dev/null 2>/dev/null

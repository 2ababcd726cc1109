#!/bin/bash
# Sends test traffic from one node, and changes nothing.
# Arguments: traffic-probe NODE_ADDRESS POD_UID POD_ADDRESS DNS_NAME KIND,ADDRESS,TARGET...
# Output: lines of a key and a value. The key of a test is its argument, and the value is a result and its cause:
# 0 works, 1 fails in the network, 2 has another error, 3 needs the program that a line "broken PROGRAM CODE ERROR" names,
# 4 does not apply to this node or pod.
export LC_ALL=C
shopt -s nullglob
node_address=$2 pod_uid=$3 pod_address=$4 dns_name=$5
shift 5
in_pod=()
pod_programs=()
seconds=1
declare -A broken
network_error='refused|timed out|unreachable|no route to host|is down|reset by peer|not permitted|no buffer space|too long|t connect'

# The start of a program may take this long on an overloaded node.
slack=4

# Takes the exit code and the output that a sound program gives, and a command.
gives() {
    local output code
    output=$(timeout "$slack" "${@:3}" 2>&1)
    code=$?
    [[ $code == "$1" && ${output,,} =~ $2 ]] && return
    echo "$code ${output##*$'\n'}"
    return 1
}

# A control uses a program as the tests do, but stays on the loopback interface, where nothing listens at port 9.
control() {
    case $1 in
        timeout) gives 0 '^works$' "$BASH" -c 'echo works' ;;
        grep) gives 0 '^/proc/self/status$' grep -ls '^Na[m_]e' /proc/self/status ;;
        ip) gives 0 'lo: .* mtu [0-9]' ip -o link show lo ;;
        conntrack) gives 0 '^[0-9]+$' conntrack -C ;;
        nsenter) gives 0 '^works$' nsenter --net=/proc/self/ns/net "$BASH" -c 'echo works' ;;
        socat) gives 1 refused "${@:2}" socat -u /dev/null TCP4:127.0.0.1:9,connect-timeout=2 ;;
        ping) gives 0 ' 1 received' "${@:2}" ping -n -q -c 1 -W 2 -s 1400 127.0.0.1 ;;
        curl) gives 7 'to connect' "${@:2}" curl --silent --show-error --insecure --noproxy '*' --max-time 2 https://127.0.0.1:9 ;;
        dig) gives 9 'refused|no servers' "${@:2}" dig +tries=1 +time=2 -p 9 @127.0.0.1 "$dns_name" ;;
    esac
}

# The node's firewall may cover its loopback interface, but not that of a pod.
try_control() {
    local error
    if ! type -P "$1" >/dev/null; then
        echo "$1 missing"
    elif ! error=$(control "$1"); then
        ((${#in_pod[@]})) && control "$1" "${in_pod[@]}" >/dev/null || echo "$1 $error"
    fi
}

prove() {
    local program cause
    [[ ${broken[timeout]} ]] && return
    while read -r program cause; do
        broken[$program]=$cause
        echo "broken $program $cause"
    done < <(for program; do try_control "$program" & done)
}

# The time that the controls take shows whether the node is too busy to keep the time limits of its tests.
prove_timed() {
    local began=${EPOCHREALTIME/./}
    prove socat ping curl dig
    echo "delay $(((${EPOCHREALTIME/./} - began) / 1000))"
}

needs() {
    local program
    for program in timeout "$@"; do
        [[ ${broken[$program]} ]] && echo "$program" && return 3
    done
    return 0
}

# Takes a program, its exit codes for "no answer", and the command that runs it. Sets output and code.
send() {
    local line
    needs "$1" || return
    output=$(timeout "$((seconds + slack))" "${@:3}" 2>&1)
    code=$?
    ((code)) || return 0

    while read -r line; do
        [[ $line != nsenter:* && ${line,,} =~ $network_error ]] && echo "$line" && return 1
    done <<<"$output"
    [[ $code =~ ^($2)$ && $output != nsenter:* ]] && return 1
    echo "$1 $code ${output##*$'\n'}"
    return 2
}

# The control group names the pod. Unlike crictl, this works while containerd hangs.
find_pod() {
    local file
    pod_programs=(grep nsenter ip)
    needs "${pod_programs[@]}" >/dev/null || return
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
    send socat none "${@:3}" socat -u /dev/null "TCP4:$1:$2,connect-timeout=$seconds"
}

# A refusal proves both directions too.
reaches() {
    local error result
    error=$(connects "$@")
    result=$?
    [[ $result == 1 && $error == *refused* ]] && return
    echo "$error"
    return "$result"
}

# The refusal of a datagram proves both directions. Without one, socat ends with no error.
reaches_over_udp() {
    local error result
    error=$(send socat none "${@:2}" socat -t "$seconds" - "UDP4:$1:9" <<<probe)
    result=$?
    [[ $result == 1 && $error == *refused* ]] && return
    echo "$error"
    return $((result ? result : 1))
}

# The node's conntrack entry of a datagram shows its source on the way. Whether datagrams arrive is another test.
keeps_source() {
    local port=$((10000 + RANDOM % 20000))
    needs socat || return
    send socat none "${@:2}" socat -u - "UDP4:$1:9,sourceport=$port" <<<probe >/dev/null
    send conntrack none conntrack -L --src-nat -p udp --orig-src "$pod_address" --orig-dst "$1" --orig-port-src "$port" || return
    [[ $output =~ src=$1\ dst=([^ ]+) ]] || return 0
    echo "the source becomes ${BASH_REMATCH[1]}"
    return 1
}

pings() {
    send ping 1 "${@:2}" ping -n -q -c 1 -W "$seconds" -s "${payload:-56}" "$1"
}

# A pod may ignore pings, but its kernel still answers ARP. With Cilium, the node has no such entry.
is_attached() {
    pings "$1" && return
    result=$?
    ((result == 1)) || return "$result"
    send ip none ip -4 neighbour show to "$1" || return
    [[ $output =~ FAILED|INCOMPLETE|PERMANENT ]] || return 4
    echo "no answer, and the node's ARP entry is ${BASH_REMATCH[0]}"
    return 1
}

# Cilium sets the MTU on the route, flannel on the interface.
pings_at_full_size() {
    send ip none "${@:2}" ip -o route get "$1" || return
    if [[ $output != *mtu* && $output =~ dev\ ([^ ]+) ]]; then
        send ip none "${@:2}" ip -o link show "${BASH_REMATCH[1]}" || return
    fi
    [[ $output =~ mtu\ ([0-9]+) ]] || { echo "ip 0 it shows no MTU" && return 2; }
    payload=$((BASH_REMATCH[1] - 28)) pings "$@"
}

answers() {
    send curl '7|28|35|52|55|56' "${@:2}" curl --silent --show-error --insecure --noproxy '*' --max-time "$seconds" --output /dev/null "$1"
}

# Without a certificate for the name, a controller may refuse the handshake. That is an answer too.
welcomes() {
    answers "$1/.masterplan/ready"
    result=$?
    [[ $output =~ alert|unrecognized\ name ]] || return "$result"
}

routes() {
    send curl '7|28|52|55|56' curl --silent --show-error --noproxy '*' --max-time "$seconds" \
        --write-out ' %{http_code}' --header 'Host: probe.masterplan.invalid' "http://$1/health" || return
    case $output in
        'OK 200') return 0 ;;
        *' 200') echo 'another page answers' ;;
        *) echo "status ${output##* }" ;;
    esac
    return 1
}

resolves() {
    send dig 9 "${@:2}" dig +tries=1 "+time=$seconds" "${transport:-+notcp}" "@$1" "$dns_name" || return
    [[ $output == *"status: NOERROR"* && $output == *"ANSWER SECTION"* ]] && return
    [[ $output =~ status:\ ([A-Z]+) ]] || { echo "dig 0 it shows no status" && return 2; }
    echo "no address, status ${BASH_REMATCH[1]}"
    return 1
}

# Takes the address of CoreDNS and the node's resolv.conf. The node's resolver is the control, so no internet access is needed.
forwards() {
    local key resolver
    needs dig || return
    while read -r key resolver _; do
        [[ $key == nameserver ]] && break
    done <"$2"
    [[ $key == nameserver ]] || return 4
    send dig 9 dig +tries=1 "+time=$seconds" "@$resolver" example.com. >/dev/null
    [[ $output =~ status:\ (NOERROR|NXDOMAIN) ]] || return 4

    # Any status but SERVFAIL may be the decision of a filter.
    send dig 9 dig +tries=1 "+time=$seconds" "@$1" example.com. || return
    [[ $output == *"status: SERVFAIL"* ]] || return 0
    echo "status SERVFAIL"
    return 1
}

run_test() {
    local address=${1#*,} output code result
    address=${address%,*}
    case ${1%%,*} in
        pod | pod-udp | pod-source | pod-node | loopback | hairpin | real-pod | full-size | api | dns | dns-tcp | each-dns | outbound)
            needs "${pod_programs[@]}" || return
            ;;
    esac
    case ${1%%,*} in
        # The kubelet logs an error for each connection without a TLS handshake. If it is slow, its kernel still answers.
        node)
            answers "https://$address:10250/healthz"
            result=$?
            ((result == 0 || result == 3)) && return "$result"
            reaches "$address" 10250
            ;;
        pod) pings "$address" "${in_pod[@]}" && reaches "$address" 9 "${in_pod[@]}" ;;
        real-pod) pings "$address" "${in_pod[@]}" ;;
        own-pod) is_attached "$address" ;;
        full-size) pings_at_full_size "$address" "${in_pod[@]}" ;;
        pod-udp) reaches_over_udp "$address" "${in_pod[@]}" ;;
        pod-source) keeps_source "$address" "${in_pod[@]}" ;;
        node-pod-udp) reaches_over_udp "$address" ;;
        loopback | hairpin) reaches "$address" 9 "${in_pod[@]}" ;;
        webhook | new-endpoint | local-pod | node-pod) reaches "$address" 9 ;;
        service) connects "$address" 443 ;;
        api) answers "https://$address/livez" "${in_pod[@]}" ;;
        outbound | pod-node) answers "https://$address:10250/healthz" "${in_pod[@]}" ;;
        dns | each-dns) resolves "$address" "${in_pod[@]}" ;;
        dns-tcp) transport=+tcp resolves "$address" "${in_pod[@]}" ;;
        dns-server | node-dns) resolves "$address" ;;
        node-dns-tcp) transport=+tcp resolves "$address" ;;
        outside-name) forwards "${address%:*}" "${address#*:}" ;;
        ingress) answers "http://$address/.masterplan/ready" ;;
        ingress-address) welcomes "$address" ;;
        route) routes "$address" ;;
        load-balancer | node-port | pod-port | backend) connects "${address%:*}" "${address#*:}" ;;
    esac
}

# Several attempts, because a Service may choose a backend that is just stopping.
retry() {
    local results delay error best=9 result
    results=$(for delay in 0 0.2 0.4 0.6; do
        {
            sleep "$delay"
            error=$(seconds=2 run_test "$1" 2>&1)
            echo "$? ${error##*$'\n'}"
        } &
    done)
    while read -r result; do
        ((${result%% *} < ${best%% *})) && best=$result
    done <<<"$results"
    echo "$1 $best"
}

# Takes the failed tests. Each line has the rule's counters, its table and the rule. Those of the cluster's own programs are left out.
dropping_rules() {
    local targets='DROP|REJECT|NOTRACK|CT --notrack'
    [[ $* == *pod-source,* ]] && targets+='|MASQUERADE|SNAT'
    iptables-save -c | awk -v "harms=-j ($targets)" '/^\*/ { table = substr($0, 2) }
        /! -d .*-j (MASQUERADE|SNAT)/ { next } # Such a rule lets pods reach addresses outside their network.
        $0 ~ harms && !/KUBE-|CILIUM|FLANNEL-|CNI-|masterplan-wg-|169\.254\.169\.254/ { $2 = table; print }'
}

# Takes the failed tests.
rejecting_routes() {
    local test kind range
    for test; do
        test=${test#*,}
        ip -4 route show match "${test%,*}"
    done | while read -r kind range _; do
        [[ $kind =~ ^(blackhole|unreachable|prohibit)$ ]] && echo "rejects $kind $range"
    done
}

describe_network() {
    local link name routes settings=/proc/sys/net addresses=(/var/lib/cni/networks/cbr0/[0-9]*)
    if needs ip >/dev/null; then
        read -r _ link _ < <(ip -4 -o address show to "$node_address")
        echo "link $link"
        echo "mtu $(<"/sys/class/net/$link/mtu")"
        mapfile -t routes < <(ip -4 route show dev flannel.1)
        echo "routes ${#routes[@]}"
    fi
    echo "connections $(<$settings/netfilter/nf_conntrack_count)"
    echo "most-connections $(<$settings/netfilter/nf_conntrack_max)"
    echo "addresses ${#addresses[@]}"

    for name in /sys/class/net/cni0/brif/*; do
        [[ $(<"$name/hairpin_mode") == 0 ]] && echo "no-hairpin ${name##*/}"
    done

    # The bridge is created with the node's first pod, and takes the default then.
    for name in all "$link" flannel.1 cni0; do
        [[ $name == cni0 && ! -d $settings/ipv4/conf/cni0 ]] && name=default
        [[ -d $settings/ipv4/conf/$name && $(<"$settings/ipv4/conf/$name/forwarding") == 0 ]] && echo "no-forwarding $name"
    done
}

main() {
    local test result rules failed=()
    local -A started
    prove timeout
    prove grep ip nsenter conntrack
    [[ $pod_uid ]] && find_pod
    prove_timed
    for test; do
        run_test "$test" >/dev/null &
        started[$test]=$!
    done
    describe_network
    for test; do
        wait "${started[$test]}"
        result=$?
        case $result in
            0 | 4) echo "$test $result" ;;
            *) failed+=("$test") ;;
        esac
    done
    ((${#failed[@]})) || return 0

    rules=$(dropping_rules "${failed[@]}")
    for test in "${failed[@]}"; do
        retry "$test" &
    done
    wait
    dropping_rules "${failed[@]}" | grep -vxF "$rules" | sed 's/^[^ ]*/drops/'
    rejecting_routes "${failed[@]}"
    prove_timed
    [[ $(connects 127.0.0.1 10256) != *refused* ]] || echo "kube-proxy stopped"
}

main "$@" </dev/null 2>/dev/null

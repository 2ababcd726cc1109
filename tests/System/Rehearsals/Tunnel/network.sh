# shellcheck shell=bash
# The network inside the guest. Each machine is a network namespace, and a bridge with a capture connects them.
# Node N has the address 192.0.2.N, and a pod at 10.244.N.2. Machine 3 is the nodes' router, and has no tunnel.
unset BASH_ENV

# on NAME COMMAND...: each machine has its own /run and /etc/wireguard.
on() {
    # shellcheck disable=SC2016 # The inner shell expands them.
    ip netns exec "$1" bash -c 'mount --bind "$0/etc" /etc/wireguard && mount --bind "$0/run" /run && exec "$@"' "/machines/$1" "${@:2}"
}

add_namespace() {
    mkdir -p "/machines/$1"/{etc,run}
    ip netns add "$1"
    ip -n "$1" link set lo up
}

# It has flannel's device, with the options that flanneld gives it.
add_machine() {
    add_namespace "node$1"
    ip -n wire link add "port$1" up master switch type veth peer name eth0 netns "node$1"
    ip -n "node$1" -batch - <<END
address add 192.0.2.$1/24 dev eth0
link set eth0 up
link add flannel.1 address 02:00:00:00:00:0$1 mtu 1450 up type vxlan id 1 local 192.0.2.$1 dev eth0 dstport 8472 nolearning
address add 10.244.$1.0/32 dev flannel.1
END
}

add_pod() {
    add_namespace "pod$1"
    ip -n "node$1" -batch - <<END
route add default via 192.0.2.3
link add cni0 mtu 1450 up type bridge
address add 10.244.$1.1/24 dev cni0
link add pod mtu 1450 up master cni0 type veth peer name eth0 mtu 1450 netns pod$1
END
    ip -n "pod$1" -batch - <<END
address add 10.244.$1.2/24 dev eth0
link set eth0 up
route add default via 10.244.$1.1
END
    on "node$1" bash -c 'echo 1 >/proc/sys/net/ipv4/ip_forward'
}

# reach FROM TO: the entries that flanneld makes for another node.
reach() {
    bridge -n "node$1" fdb replace "02:00:00:00:00:0$2" dev flannel.1 dst "192.0.2.$2"
    ip -n "node$1" neighbour replace "10.244.$2.0" lladdr "02:00:00:00:00:0$2" dev flannel.1 nud permanent
    ip -n "node$1" route replace "10.244.$2.0/24" via "10.244.$2.0" dev flannel.1 onlink
}

new_network() {
    local number
    [[ ! -e /tmp/capture.pid ]] || kill "$(</tmp/capture.pid)"
    ip -all netns delete
    rm -rf /machines /tmp/capture*

    add_namespace wire
    ip -n wire link add switch up promisc on type bridge
    for number in 1 2 3; do
        add_machine "$number"
    done
    add_pod 1
    add_pod 2
    reach 1 2
    reach 2 1
}

# capture NAMESPACE DEVICE FILTER...
capture() {
    ip netns exec "$1" tcpdump -Z root -i "$2" -B 16384 -s 1600 --immediate-mode -U -w /tmp/capture "${@:3}" 2>/tmp/capture.log &
    echo $! >/tmp/capture.pid
    until grep -qs listening /tmp/capture.log; do
        kill -0 $!
        sleep 0.1
    done
}

# The bridge keeps the order of packets, so the capture is complete once it has this one.
finish_capture() {
    until grep -q end-of-capture /tmp/capture; do
        ip netns exec node3 socat -u - UDP4-SENDTO:192.0.2.1:9 <<<end-of-capture
    done
}

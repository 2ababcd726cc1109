#!/bin/bash
# Sends flannel's vxlan through WireGuard. Masterplan writes this file and its settings.
#   apply    brings the devices, the route and the firewall in line with the settings, and interrupts no traffic
#   report   prints their state, without any private key
set -euo pipefail
shopt -s nullglob
export LC_ALL=C PATH=$PATH:/usr/sbin

folder=/etc/wireguard
settings=$folder/masterplan.settings
applied=/run/masterplan-wireguard
prefix=wg-pods
table=51871
chains=(INPUT FORWARD OUTPUT POSTROUTING)

# WireGuard takes 60 of a link's 1500 bytes, vxlan 50 more, and the headers of TCP and IP 40.
mtu=1440
mss=1350

read_settings() {
    local kind first second third
    declare -gA ports=() peers=()
    sending='' required=''
    while read -r kind first second third; do
        case $kind in
            pods) pods=$first ;;
            vxlan) vxlan=$first ;;
            accept) ports[$prefix$first]=$second ;;
            send) sending=$prefix$first ;;
            require) required=yes ;;
            peer) peers[$prefix$first]+="$second $third"$'\n' ;;
        esac
    done <"$settings"
    rule=(priority 100 iif lo ipproto udp dport "$vxlan" lookup "$table")
}

print_firewall() {
    echo '*mangle'
    printf ':masterplan-wg-%s - [0:0]\n' "${chains[@]}"

    # Security groups do not see inside the tunnel, so it must carry nothing but vxlan.
    echo "-A masterplan-wg-INPUT -i $prefix+ -p udp --dport $vxlan -j RETURN"
    echo "-A masterplan-wg-INPUT -i $prefix+ -j DROP"
    echo "-A masterplan-wg-FORWARD -i $prefix+ -j DROP"

    # Pods keep their MTU. TCP then sends smaller segments, and other large packets are fragmented inside the tunnel.
    if [[ $sending ]]; then
        echo "-A masterplan-wg-POSTROUTING -o flannel.1 -p tcp --tcp-flags SYN,RST SYN -j TCPMSS --set-mss $mss"
    fi
    if [[ $required ]]; then
        echo "-A masterplan-wg-INPUT -p udp --dport $vxlan -j DROP"
        echo "-A masterplan-wg-OUTPUT ! -o $prefix+ -p udp --dport $vxlan -j DROP"

        # Without flanneld's routes, a packet for a pod would take the default route.
        printf -- '-A masterplan-wg-POSTROUTING -o %s -j RETURN\n' flannel.1 cni0 lo
        echo "-A masterplan-wg-POSTROUTING -d $pods -j DROP"
    fi
    echo COMMIT
}

mangle() {
    /usr/sbin/iptables --wait --table mangle "$@"
}

is_hooked() {
    mangle --check "$1" --jump "masterplan-wg-$1" 2>/dev/null
}

# One transaction replaces the rules of all chains.
set_firewall() {
    local chain
    print_firewall | iptables-restore --wait --noflush
    for chain in "${chains[@]}"; do
        is_hooked "$chain" || mangle --insert "$chain" --jump "masterplan-wg-$chain"
    done
}

remove_firewall() {
    local chain
    for chain in "${chains[@]}"; do
        ! is_hooked "$chain" || mangle --delete "$chain" --jump "masterplan-wg-$chain"
        mangle --flush "masterplan-wg-$chain"
        mangle --delete-chain "masterplan-wg-$chain"
    done
}

exists() {
    [[ -e /sys/class/net/$1 ]]
}

# A reverse-path filter drops all packets of a device without an address, even in its loose mode.
create_key() {
    local key
    key=$(wg genkey)
    umask 077
    printf '%s\n' '[Interface]' "PrivateKey = $key" "ListenPort = ${ports[$1]}" \
        'Address = 169.254.51.87/32' "MTU = $mtu" 'Table = off' >"$folder/$1.new"
    sync "$folder/$1.new"
    mv -T "$folder/$1.new" "$folder/$1.conf"
}

# Only the peers that differ are set, because setting a peer drops its packets for a moment.
set_peers() {
    local device=$1 own key address changes=()
    local -A surplus=()
    own=$(wg show "$device" public-key)
    while read -r key address; do
        surplus[$key]=$address
    done < <(wg show "$device" allowed-ips)

    while read -r key address; do
        [[ $key && $key != "$own" ]] || continue
        if [[ ${surplus[$key]:-} != "$address/32" ]]; then
            changes+=(peer "$key" endpoint "$address:${ports[$device]}" allowed-ips "$address/32" persistent-keepalive 25)
        fi
        surplus[$key]=''
    done <<<"${peers[$device]:-}"

    for key in "${!surplus[@]}"; do
        [[ ! ${surplus[$key]} ]] || changes+=(peer "$key" remove)
    done
    ((${#changes[@]} == 0)) || wg set "$device" "${changes[@]}"
}

start_tunnel() {
    [[ -e $folder/$1.conf ]] || create_key "$1"
    exists "$1" || wg-quick up "$folder/$1.conf"
    ip link set "$1" up
    echo 2 >"/proc/sys/net/ipv4/conf/$1/rp_filter"
    set_peers "$1"
}

has_rule() {
    [[ $(ip rule show) == *"dport $vxlan lookup $table"* ]]
}

set_route() {
    if [[ $sending ]]; then
        ip route replace default dev "$sending" table "$table"
        has_rule || ip rule add "${rule[@]}"
    elif has_rule; then
        ip rule delete "${rule[@]}"
    fi
}

remove_old_tunnels() {
    local file device
    for file in "$folder/$prefix"*.conf; do
        device=${file##*/}
        device=${device%.conf}
        [[ ! ${ports[$device]:-} ]] || continue
        ! exists "$device" || ip link delete "$device"
        rm -f "$file"
    done
}

# The firewall comes first, so that a failure of a later part lets no plain text out.
apply() {
    local digest device
    read -r digest _ < <(sha256sum "$settings")
    rm -f "$applied"
    set_firewall
    remove_old_tunnels
    for device in "${!ports[@]}"; do
        start_tunnel "$device"
    done
    set_route
    ((${#ports[@]} > 0)) || remove_firewall
    echo "$digest" >"$applied"
}

report_tunnel() {
    local number=${1#"$prefix"} key time
    echo "key $number $(wg show "$1" public-key)"
    while read -r key time; do
        echo "peer $number $key $((time > 0 ? EPOCHSECONDS - time : -1))"
    done < <(wg show "$1" latest-handshakes)
}

drops_plain_text() {
    is_hooked INPUT && is_hooked OUTPUT &&
        mangle --check masterplan-wg-OUTPUT ! -o "$prefix+" -p udp --dport "$vxlan" -j DROP 2>/dev/null
}

report() {
    local device
    [[ ! -e $applied ]] || echo "applied $(<"$applied")"
    for device in "${!ports[@]}"; do
        ! exists "$device" || report_tunnel "$device"
    done
    if has_rule && [[ $(ip route show table "$table" 2>/dev/null) =~ dev\ $prefix([0-9]+) ]]; then
        echo "send ${BASH_REMATCH[1]}"
    fi
    ! drops_plain_text || echo require
    echo end
}

read_settings
case ${1:-} in
    apply) apply ;;
    report) report ;;
    *) exit 64 ;;
esac

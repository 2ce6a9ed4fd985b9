# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# A part of servers-check. It runs docs/start/six-servers.md and the pages that use its cluster. Then a primary's server is
# lost while the examples of docs/applications/connecting.md write.
: "${root:?}" "${work:?}" "${net:?}"
examples=(python3 -B "$root/tools/clients/runner/lost_machine.py")

python3 "$root/tools/clients/runner/connecting_page.py"
"${examples[@]}" --install
start_servers 6
run_pages start/six-servers.md operate/production.md applications/connecting.md

echo "== what it has set up"
app_password=$(on 1 cat /root/dunlin/app.password)
await hello client 1 6379 -c get greeting
[ "$(client 1 6379 -c get '{alice}:balance')" = 25 ]
await NOAUTH on 1 redis-cli --tls --cacert /etc/dunlin/ca.crt -h 10.0.0.2 ping
await NOPERM client 1 6379 --user app --pass "$app_password" flushall
# Root finds the control plane's token, and other users do not.
await 'status 0' on 1 sh -c "clusterctl workflow list; echo status \$?"
await 'status 7' on 1 runuser -u nobody -- env HOME=/tmp sh -c "clusterctl status; echo status \$?"

echo "== the examples write while a primary's server is lost"
for primary in 2 3 4 5 6; do
  [[ $(client $primary 6379 role) != master* ]] || break
done
await master client "$primary" 6379 role
# The examples run on the switch. Without the fixed neighbour, ARP would soon tell them that the server is gone.
ip -n "$net-switch" address add 10.0.0.100/24 dev switch
ip -n "$net-switch" neighbour replace "10.0.0.$primary" dev switch nud permanent \
  lladdr "$(ip -n "$net-$primary" -brief link show eth0 | awk '{ print $3 }')"
SEEDS=10.0.0.$primary:6379,10.0.0.1:6379 PASSWORD=$app_password CA_FILE=$work/server1/etc/dunlin/ca.crt \
  ip netns exec "$net-switch" "${examples[@]}" ip -n "$net-switch" link set "port$primary" down >"$work/keys"
power_off "$primary"
# Each key is on one primary. The other nodes answer with a redirection.
found=$(for server in 1 2 3 4 5 6; do
  [ $server = "$primary" ] || sed 's/^/get /' "$work/keys" | client $server 6379
done | grep -cx paid)
acknowledged=$(wc -l <"$work/keys")
echo "$found of $acknowledged acknowledged keys exist"
[ "$found" = "$acknowledged" ]

echo "== the server returns"
ip -n "$net-switch" link set "port$primary" up
boot "$primary"
await connected client "$primary" 6379 role
await_production

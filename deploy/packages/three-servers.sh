# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# A part of servers-check. It runs docs/start/three-servers.md, adds an archive and a standby, and cuts the primary's power.
start_servers 3
run_pages start/three-servers.md

echo "== what it has set up"
await NOAUTH on 2 redis-cli --tls --cacert /etc/dunlin/ca.crt -h 10.0.0.3 -p 6380 get greeting
await Error on 2 redis-cli -h 10.0.0.3 -p 6380 get greeting
await dunlin-backup.service on 1 systemctl list-timers
await complete on 1 clusterctl backup /var/lib/dunlin-backups --list
on 1 clusterctl backup /var/lib/dunlin-backups --verify

echo "== an archive and a standby of one node, as services"
on 1 bash -e <<'EOF'
seeds=10.0.0.1:6379,10.0.0.2:6379,10.0.0.3:6379
cat >/etc/systemd/system/standby-node.service <<END
[Service]
StateDirectory=standby
Environment=DUNLIN_NO_CACHE=1
ExecStart=/usr/bin/dunlin-node --port 7001 --cluster-enabled yes --cluster-databases 16 --appendonly yes --dir /var/lib/standby
[Install]
WantedBy=multi-user.target
END
echo "OPTIONS=/var/lib/dunlin-archive --seed $seeds --password-file /etc/dunlin/password --node-tls-ca /etc/dunlin/ca.crt" >/etc/dunlin/archive.env
echo "OPTIONS=--seed 127.0.0.1:7001 --from $seeds --from-password-file /etc/dunlin/password --from-tls-ca /etc/dunlin/ca.crt" >/etc/dunlin/standby.env
systemctl enable --quiet --now standby-node dunlin-archive dunlin-standby
EOF
await OK on 1 redis-cli -p 7001 cluster addslotsrange 0 16383
await hello on 1 redis-cli -p 7001 get greeting
await RESTORABLE on 1 clusterctl backup /var/lib/dunlin-archive --list
await StatusText=Ready on 1 systemctl show --property StatusText dunlin-archive
await StatusText=Ready on 1 systemctl show --property StatusText dunlin-standby
on 1 cp /etc/dunlin/archive.env /etc/dunlin/rehearsal.env
on 1 systemctl start dunlin-rehearsal
await REHEARSAL_PASSED on 1 clusterctl check

echo "== the package is installed again on the control plane's server"
on 1 dpkg --install /srv/dunlin.deb >/dev/null
await HEALTHY on 1 clusterctl status
await continuing on 1 journalctl -u dunlin-archive
on 1 systemctl is-active --quiet dunlin-standby

echo "== the primary's server loses power, and returns"
for primary in 1 2 3; do
  [[ $(client $primary 6379 role) != master* ]] || break
done
other=$((primary % 3 + 1))
power_off "$primary"
await OK client $other 6380 set farewell bye
await hello client $other 6380 get greeting
boot "$primary"
await bye client "$primary" 6380 get farewell
await HEALTHY on 1 clusterctl status
await bye on 1 redis-cli -p 7001 get farewell

echo "== the standby is promoted, and gets the archive's data"
before=$(date -u +%FT%T.%3NZ)
on 1 clusterctl standby promote --seed 127.0.0.1:7001 --accept-data-loss
await OK on 1 redis-cli -p 7001 flushall
await Wrote on 1 clusterctl restore /var/lib/dunlin-archive --to-time "$before" --seed 127.0.0.1:7001
await bye on 1 redis-cli -p 7001 get farewell
on 1 systemctl stop dunlin-archive dunlin-standby
await inactive on 1 systemctl is-active dunlin-archive
await inactive on 1 systemctl is-active dunlin-standby

# SPDX-License-Identifier: Apache-2.0
# shellcheck shell=bash
# A part of servers-check. It runs docs/start/three-servers.md, adds backups and a standby, and cuts the primary's power.
start_servers 3
run_pages start/three-servers.md

echo "== what it has set up"
await NOAUTH on 2 redis-cli --tls --cacert /etc/dunlin/ca.crt -h 10.0.0.3 -p 6380 get greeting
await Error on 2 redis-cli -h 10.0.0.3 -p 6380 get greeting
await NOPERM client 2 6380 --user app --pass "$(on 1 cat /root/dunlin/app.password)" flushall
await dunlin-rehearsal.service on 1 systemctl list-timers
await HEALTHY on 2 clusterctl status @/etc/dunlin/clusterctl.options

echo "== the certificate is renewed, and the nodes restart one at a time"
on 1 bash -e <<'EOF'
cd ~/dunlin
dunlin-configure 10.0.0.{1..3}
for server in 10.0.0.{1..3}; do scp secrets/node.{crt,key} $server:/etc/dunlin/ </dev/null; done
clusterctl restart --context shop --yes --exec 'ssh "$NODE_HOST" systemctl restart dunlin' </dev/null
EOF

echo "== a backup and a standby of one node, as services"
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
echo "OPTIONS=/var/lib/dunlin-backups --keep-daily 7 $(cat /etc/dunlin/clusterctl.options)" >/etc/dunlin/backup.env
echo "OPTIONS=--seed 127.0.0.1:7001 --from $seeds --from-password-file /etc/dunlin/password --from-tls-ca /etc/dunlin/ca.crt" >/etc/dunlin/standby.env
systemctl enable --quiet --now standby-node dunlin-backup.timer dunlin-standby
systemctl start dunlin-backup
EOF
await dunlin-backup.service on 1 systemctl list-timers
on 1 clusterctl backup /var/lib/dunlin-backups --verify
await OK on 1 redis-cli -p 7001 cluster addslotsrange 0 16383
await hello on 1 redis-cli -p 7001 get greeting
await RESTORABLE on 1 clusterctl backup /mnt/archive/shop --list
await StatusText=Ready on 1 systemctl show --property StatusText dunlin-archive
await StatusText=Ready on 1 systemctl show --property StatusText dunlin-standby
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
await_production
await bye on 1 redis-cli -p 7001 get farewell

echo "== the standby is promoted, and gets the archive's data"
before=$(date -u +%FT%T.%3NZ)
on 1 clusterctl standby promote --seed 127.0.0.1:7001 --accept-data-loss
await OK on 1 redis-cli -p 7001 flushall
await Wrote on 1 clusterctl restore /mnt/archive/shop --to-time "$before" --seed 127.0.0.1:7001
await bye on 1 redis-cli -p 7001 get farewell
on 1 systemctl stop dunlin-archive dunlin-standby
await inactive on 1 systemctl is-active dunlin-archive
await inactive on 1 systemctl is-active dunlin-standby

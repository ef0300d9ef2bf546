# shellcheck shell=sh
# Changes the members of etcd when machines are lost for good.

ask_etcd() { # ENDPOINTS ARGUMENT...
  etcdctl --cacert ca.pem --cert cert.pem --key key.pem --endpoints "$@"
}

# etcd admits a machine without data only as a new member.
replace_member() {
  [ ! -e /var/lib/etcd/holdfast/member/wal ] || fail "this machine is a member already. Leave out --replace."
  ask_etcd '{{etcd-peers}}' get any-key >/dev/null ||
    fail "etcd has no quorum on the other machines. If only one of them is left, first run --alone there."
  members=$(ask_etcd '{{etcd-peers}}' member list)
  for member in $(echo "$members" | grep -F -- '//{{host}}:2380' | cut -d, -f1); do
    ask_etcd '{{etcd-peers}}' member remove "$member"
  done
  mkdir -p /etc/etcd
  await add_member || fail "etcd has not admitted this machine. Check that it runs on the others, and repeat this."
}

await_joining() {
  await ask_etcd 'https://{{host}}:2379' endpoint health ||
    fail "etcd has not joined. 'journalctl -u etcd' has the reason. If only one other machine runs, it has no quorum until then."
}

add_member() {
  answer=$(ask_etcd '{{etcd-peers}}' member add '{{host}}' --peer-urls 'https://{{host}}:2380') &&
    echo "$answer" | grep -E '^ETCD_INITIAL_CLUSTER(_STATE)?=' >/etc/etcd/joining
}

is_primary() { curl --fail --noproxy '*' --cacert ca.pem --connect-to ::127.0.0.1: 'https://{{host}}:8008/primary'; }

# Alone, Patroni promotes nobody by itself. A lost primary keeps its role until its lease ends.
promote() {
  patronictl -c /etc/patroni/config.yml list -f tsv | grep -q Leader || patronictl -c /etc/patroni/config.yml failover --candidate '{{host}}' --force
  is_primary
}

# Makes this machine the only member of etcd, and the primary.
go_on_alone() {
  [ -e /var/lib/etcd/holdfast/member/wal ] || fail "this machine has no data. Run this on the one that is left."
  stores='{{stores}}'
  for peer in $stores; do
    # Exit codes of curl: no such host, no connection, and a timeout.
    [ "$peer" = '{{host}}' ] || curl --silent --noproxy '*' --max-time 5 "https://$peer:2379" || case $? in 6 | 7 | 28) continue ;; esac
    [ "$peer" = '{{host}}' ] || fail "etcd still runs on $peer. Use --replace for one lost machine. Nothing was changed."
  done

  trap 'rm -f /etc/etcd/joining' EXIT
  trap 'exit 1' HUP INT TERM
  echo ETCD_FORCE_NEW_CLUSTER=true >/etc/etcd/joining
  systemctl restart etcd
  await ask_etcd 'https://{{host}}:2379' endpoint health || fail "etcd has not started. 'journalctl -u etcd' has the reason."
  rm /etc/etcd/joining

  await promote || fail "Patroni has not promoted this machine. 'journalctl -u patroni' has the reason."
  warn "if this machine was a standby, it may lack the last writes. If those logouts must hold, run 'holdfast sessions end-all' when the site is whole."
  echo "{{host}} is the primary. Writes wait until you have replaced a second machine."
}

# shellcheck shell=sh
# Refuses programs that cannot work with these files, and warns of those that were not tested with them.

is_older() { dpkg --compare-versions "$1" lt "$2"; } # VERSION OTHER

# The data keeps its major version when Debian installs a newer one.
find_postgres() {
  readlink /etc/patroni/bin || dirname "$(printf '%s\n' /usr/lib/postgresql/*/bin/initdb | sort -V | tail -n 1)"
}

check_programs() {
  for program in holdfast etcd etcdctl patroni pg_ctlcluster curl; do
    command -v "$program" >/dev/null || fail "$program is missing. Install holdfast, postgresql, patroni, etcd-server, etcd-client and curl."
  done
  # Debian only recommends idna. Beside python3-openssl, Patroni cannot check a certificate without it.
  /usr/bin/python3 -c 'import etcd, idna' 2>/dev/null || fail "Patroni could not reach etcd. Install python3-etcd and python3-idna."
  [ -x "$(find_postgres)/postgres" ] || fail "$(find_postgres) has no PostgreSQL. Install that version again, because the data needs it."

  patroni=$(patroni --version | cut -d' ' -f2)
  etcd=$(etcd --version | sed -n 's/^etcd Version: //p')
  postgres=$(basename "$(dirname "$(find_postgres)")")
  debian='{{debian}}'
  case $debian in
    12) least_patroni=3.0 tested='Patroni 3.0, etcd 3.4 and PostgreSQL 15' ;;
    *) least_patroni=4.0 tested='Patroni 4.0, etcd 3.5 and PostgreSQL 17' ;;
  esac
  found="Patroni ${patroni%.*}, etcd ${etcd%.*} and PostgreSQL $postgres"
  if is_older "$patroni" "$least_patroni" || is_older "$etcd" 3.4 || is_older "$postgres" 14; then
    fail "these files are for Debian $debian, and need at least Patroni $least_patroni, etcd 3.4 and PostgreSQL 14. This machine has $found."
  fi
  [ "$debian" != 12 ] || is_older "$etcd" 3.6 || fail "these files are for Debian 12, and use the API v2, which etcd $etcd no longer has."
  [ "$found" = "$tested" ] || warn "these files were tested with $tested, and this machine has $found."
}

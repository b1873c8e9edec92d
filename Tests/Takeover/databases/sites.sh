# shellcheck shell=bash disable=SC2154
# The databases. install_SITE creates the data with ctl1 as the primary, and stage_SITE the promotable resource SITE.
declare -A ADDRESS=([paf]=10.99.0.31 [pgsql]=10.99.0.32 [redis]=10.99.0.33 [galera]=10.99.0.34)
declare -A PORT=([paf]=5432 [pgsql]=5433 [redis]=6379 [galera]=3306)
POSTGRES=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
# The timeouts allow for a busy computer.
OPERATIONS=(op start timeout=120s op stop timeout=120s op promote timeout=180s op demote timeout=120s
  op monitor interval=10s timeout=60s role=Promoted op monitor interval=11s timeout=60s role=Unpromoted)

# Pacemaker 2.1.5 misreads "crm_attribute -p -v VALUE", as resource-agents 4.12 calls it. Haven gets the stock library.
patch_agent_library() {
  local host
  for host in "${HOSTS[@]}"; do
    must on "$host" cp -rL /usr/lib/ocf/lib/heartbeat /opt/ocf
    # shellcheck disable=SC2016
    must on "$host" sed -i 's/crm_attribute -p \$@/crm_attribute --promotion=$OCF_RESOURCE_INSTANCE $@/' \
      /opt/ocf/ocf-shellfuncs
    write "$host" /etc/systemd/system/pacemaker.service.d/lab.conf <<<$'[Service]\nEnvironment=OCF_FUNCTIONS_DIR=/opt/ocf'
  done
}

as_postgres() { must on "$1" runuser -u postgres -- env "PATH=$POSTGRES:$PATH" bash -e; }

# Usage: install_postgres SITE
install_postgres() {
  local data=/var/lib/postgresql/$1
  as_postgres ctl1 <<EOF
initdb --no-sync --auth trust $data
printf '%s\n' "listen_addresses='*'" port=${PORT[$1]} fsync=off shared_buffers=16MB wal_keep_size=64MB \
  "unix_socket_directories='/tmp'" logging_collector=on >>$data/postgresql.conf
printf 'host %s all 10.99.0.0/24 trust\n' all replication >>$data/pg_hba.conf
pg_ctl -D $data -l /dev/null start
EOF
  as_postgres ctl2 <<EOF
pg_basebackup --no-sync --checkpoint fast -h $(address_of ctl1) -p ${PORT[$1]} -D $data
touch $data/standby.signal
pg_ctl -D $data -l /dev/null start
pg_ctl -D $data stop
EOF
  as_postgres ctl1 <<<"pg_ctl -D $data stop"
}

install_paf() {
  local host
  install_postgres paf
  for host in "${HOSTS[@]}"; do
    # PAF requires that no instance can replicate from itself.
    as_postgres "$host" <<EOF
cd /var/lib/postgresql/paf
echo "primary_conninfo='host=${ADDRESS[paf]} application_name=$host'" >>postgresql.conf
for own in ${ADDRESS[paf]} $(address_of "$host"); do sed -i "1i host replication all \$own/32 reject" pg_hba.conf; done
EOF
  done
}

stage_paf() {
  staged resource create paf ocf:heartbeat:pgsqlms "bindir=$POSTGRES" pgdata=/var/lib/postgresql/paf pghost=/tmp \
    "${OPERATIONS[@]}" promotable notify=true
}

install_pgsql() { install_postgres pgsql; }

stage_pgsql() {
  staged resource create pgsql ocf:heartbeat:pgsql "pgctl=$POSTGRES/pg_ctl" "psql=$POSTGRES/psql" \
    pgdata=/var/lib/postgresql/pgsql "pgport=${PORT[pgsql]}" socketdir=/tmp tmpdir=/var/lib/postgresql/agent \
    rep_mode=sync "node_list=${HOSTS[*]}" "master_ip=${ADDRESS[pgsql]}" restore_command=false xlog_check_count=2 \
    "${OPERATIONS[@]}" promotable notify=true
}

install_redis() {
  local host
  for host in "${HOSTS[@]}"; do
    must on "$host" find /var/lib/redis -type f -delete
    write "$host" /etc/redis/redis.conf <<EOF
protected-mode no
dir /var/lib/redis
logfile /var/log/redis/redis-server.log
appendonly yes
appendfsync no
repl-diskless-sync-delay 0
EOF
  done
}

stage_redis() {
  staged resource create redis ocf:heartbeat:redis wait_last_known_master=true "${OPERATIONS[@]}" promotable notify=true
}

install_galera() {
  local host
  for host in "${HOSTS[@]}"; do
    write "$host" /etc/galera.cnf <<EOF
[mysqld]
skip_name_resolve
innodb_buffer_pool_size=32M
innodb_log_file_size=8M
innodb_use_native_aio=0
innodb_autoinc_lock_mode=2
innodb_flush_log_at_trx_commit=2
binlog_format=ROW
wsrep_on=ON
wsrep_provider=/usr/lib/galera/libgalera_smm.so
wsrep_provider_options="gcache.size=16M"
wsrep_cluster_address=gcomm://ctl2,ctl1
wsrep_node_address=$host
wsrep_sst_method=rsync
EOF
    write "$host" /run/galera.sql \
      < <(printf '%s;\n' 'flush privileges' 'create database lab' 'create user lab' 'grant all on lab.* to lab')
    must on "$host" mariadb-install-db --defaults-file=/etc/galera.cnf --datadir=/var/lib/galera --user=mysql \
      --wsrep-on=OFF --skip-test-db --extra-file=/run/galera.sql
  done
}

stage_galera() {
  staged resource create galera ocf:heartbeat:galera wsrep_cluster_address=gcomm://ctl2,ctl1 two_node_mode=true \
    config=/etc/galera.cnf datadir=/var/lib/galera socket=/run/mysqld/mysqld.sock pid=/run/mysqld/mysqld.pid \
    log=/var/log/galera.log "${OPERATIONS[@]}" promotable promoted-max=2
}

# Usage: stage_address SITE   The constraint first-SITE keeps the primary on ctl1 until the site is up.
stage_address() {
  staged resource create "$1-ip" ocf:heartbeat:IPaddr2 "ip=${ADDRESS[$1]}" cidr_netmask=24 op monitor interval=60s
  staged constraint colocation add "$1-ip" with Promoted "$1-clone"
  staged constraint order promote "$1-clone" "then" start "$1-ip" symmetrical=false kind=Mandatory
  if [ "$1" = galera ]; then
    staged constraint location add "first-$1" "$1-ip" ctl1 50
  else
    staged constraint order demote "$1-clone" "then" stop "$1-ip" symmetrical=false kind=Mandatory
    staged constraint location "$1-clone" rule "constraint-id=first-$1" role=Promoted score=-INFINITY '#uname' ne ctl1
  fi
}

# Three OpenStack controllers: a virtual IP, fencing over IPMI, Galera, RabbitMQ, and the API services behind the load
# balancer.
#
#   haven plan -f three-controllers.yaml     previews the changes
#   haven apply -f three-controllers.yaml    applies all of them, or none
#
# Bind each service to its controller's own address (bind_host, Listen and so on), never to 0.0.0.0 or the virtual IP.
#
# Galera, RabbitMQ, Keystone and Horizon are cluster resources. Disable their systemd units, so that only Haven starts
# them. The server option "resource NAME" makes Haven drain the server before it stops or restarts that resource.
# systemd runs the other API services; to let Haven manage one, configure it like keystone.
cluster: openstack
format: 2
nodes:
  - name: controller1
    addresses: [192.168.0.11]
  - name: controller2
    addresses: [192.168.0.12]
  - name: controller3
    addresses: [192.168.0.13]

properties:
  refuse-unsafe-stop: true  # Scripts need --force to stop a node whose loss would end a service.

resources:
  - name: VirtualIP
    agent: IPaddr2
    parameters:
      ip: 192.168.0.30
      cidr_netmask: 24

  # If the names in wsrep_cluster_address are not the node names, set cluster_host_map.
  - name: galera
    agent: ocf:heartbeat:galera
    parameters:
      wsrep_cluster_address: gcomm://controller1,controller2,controller3
    operations:
      start: {timeout: 120s}
      stop: {timeout: 120s}
      promote: {timeout: 300s}
      demote: {timeout: 120s}
      monitor:
        - {interval: 5s, timeout: 30s}
        - {role: Promoted, interval: 10s}

  - name: rabbitmq
    agent: ocf:heartbeat:rabbitmq-cluster
    parameters:
      set_policy: 'ha-all ^(?!amq\.).* {"ha-mode":"all"}'
    operations:
      start: {timeout: 300s}
      stop: {timeout: 200s}
      monitor: {interval: 60s, timeout: 90s}

  # These are Debian's unit names.
  - name: keystone
    agent: systemd:keystone
  - name: horizon
    agent: systemd:apache2

clones:
  # A Galera node serves only while it is promoted.
  - resource: galera
    promoted-max: 3
  # Brokers that start at the same time each form a cluster of their own.
  - resource: rabbitmq
    ordered: true
    notify: true
  - resource: keystone
  - resource: horizon

# One fence device per node. Each password is read from a file (mode 0600) on the node where you run "haven apply". The
# cluster stores it and never displays it.
stonith:
  - name: ipmi-controller1
    agent: fence_haven_ipmi
    parameters:
      ip: 10.0.0.11
      username: haven
    secrets:
      password: "@/etc/haven/ipmi-controller1.password"
    nodes: [controller1]
  - name: ipmi-controller2
    agent: fence_haven_ipmi
    parameters:
      ip: 10.0.0.12
      username: haven
    secrets:
      password: "@/etc/haven/ipmi-controller2.password"
    nodes: [controller2]
  - name: ipmi-controller3
    agent: fence_haven_ipmi
    parameters:
      ip: 10.0.0.13
      username: haven
    secrets:
      password: "@/etc/haven/ipmi-controller3.password"
    nodes: [controller3]

listeners:
  # The oslo healthcheck middleware returns 200 while the service is healthy.
  - name: keystone-public
    bind: 192.168.0.30:5000
    mode: http
    httpchk: GET /healthcheck
    expect-status: 200
    servers:
      - controller1 192.168.0.11:5000 check inter 2s rise 2 fall 3 resource keystone
      - controller2 192.168.0.12:5000 check inter 2s rise 2 fall 3 resource keystone
      - controller3 192.168.0.13:5000 check inter 2s rise 2 fall 3 resource keystone

  - name: keystone-admin
    bind: 192.168.0.30:35357
    mode: http
    httpchk: GET /healthcheck
    expect-status: 200
    servers:
      - controller1 192.168.0.11:35357 check inter 2s rise 2 fall 3 resource keystone
      - controller2 192.168.0.12:35357 check inter 2s rise 2 fall 3 resource keystone
      - controller3 192.168.0.13:35357 check inter 2s rise 2 fall 3 resource keystone

  # Image uploads and downloads can be idle for a long time.
  - name: glance-api
    bind: 192.168.0.30:9292
    mode: http
    timeout-client: 1h
    timeout-server: 1h
    httpchk: GET /healthcheck
    expect-status: 200
    servers:
      - controller1 192.168.0.11:9292 check inter 2s rise 2 fall 3
      - controller2 192.168.0.12:9292 check inter 2s rise 2 fall 3
      - controller3 192.168.0.13:9292 check inter 2s rise 2 fall 3

  # Nova's root lists the API versions, with status 200 or 300 depending on the release.
  - name: nova-api
    bind: 192.168.0.30:8774
    mode: http
    httpchk: GET /
    expect-status: 200,300
    servers:
      - controller1 192.168.0.11:8774 check inter 2s rise 2 fall 3
      - controller2 192.168.0.12:8774 check inter 2s rise 2 fall 3
      - controller3 192.168.0.13:8774 check inter 2s rise 2 fall 3

  - name: neutron-server
    bind: 192.168.0.30:9696
    mode: http
    httpchk: GET /healthcheck
    expect-status: 200
    servers:
      - controller1 192.168.0.11:9696 check inter 2s rise 2 fall 3
      - controller2 192.168.0.12:9696 check inter 2s rise 2 fall 3
      - controller3 192.168.0.13:9696 check inter 2s rise 2 fall 3

  - name: cinder-api
    bind: 192.168.0.30:8776
    mode: http
    httpchk: GET /healthcheck
    expect-status: 200
    servers:
      - controller1 192.168.0.11:8776 check inter 2s rise 2 fall 3
      - controller2 192.168.0.12:8776 check inter 2s rise 2 fall 3
      - controller3 192.168.0.13:8776 check inter 2s rise 2 fall 3

  # Heat's root returns 300.
  - name: heat-api
    bind: 192.168.0.30:8004
    mode: http
    httpchk: GET /
    expect-status: 200,300
    servers:
      - controller1 192.168.0.11:8004 check inter 2s rise 2 fall 3
      - controller2 192.168.0.12:8004 check inter 2s rise 2 fall 3
      - controller3 192.168.0.13:8004 check inter 2s rise 2 fall 3

  # A cookie keeps each session on one server. The root redirects to the login page.
  - name: horizon
    bind: 192.168.0.30:80
    mode: http
    cookie: SERVERID insert indirect nocache
    timeout-client: 180s
    httpchk: GET /
    expect-status: 200,300-302
    servers:
      - controller1 192.168.0.11:80 cookie controller1 check inter 2s rise 2 fall 3 resource horizon
      - controller2 192.168.0.12:80 cookie controller2 check inter 2s rise 2 fall 3 resource horizon
      - controller3 192.168.0.13:80 cookie controller3 check inter 2s rise 2 fall 3 resource horizon

  # Consoles are WebSockets that can be idle for a long time. They are proxied and checked in TCP mode.
  - name: novncproxy
    bind: 192.168.0.30:6080
    mode: tcp
    balance: source
    timeout-tunnel: 1h
    servers:
      - controller1 192.168.0.11:6080 check inter 2s rise 2 fall 3
      - controller2 192.168.0.12:6080 check inter 2s rise 2 fall 3
      - controller3 192.168.0.13:6080 check inter 2s rise 2 fall 3

  # clustercheck on port 9200 returns 200 on a synced node. "stick on dst" sends all clients to a single writer until
  # it fails or is drained. The next server then takes over, and there is no failback.
  - name: galera
    bind: 192.168.0.30:3306
    mode: tcp
    stick: on dst
    timeout-client: 90m
    timeout-server: 90m
    httpchk: GET /
    expect-status: 200
    servers:
      - controller1 192.168.0.11:3306 check inter 2s rise 2 fall 3 port 9200 resource galera
      - controller2 192.168.0.12:3306 check inter 2s rise 2 fall 3 port 9200 backup resource galera
      - controller3 192.168.0.13:3306 check inter 2s rise 2 fall 3 port 9200 backup resource galera

  # AMQP connections are long-lived and can be idle for a long time.
  - name: rabbitmq
    bind: 192.168.0.30:5672
    mode: tcp
    timeout-tunnel: 3h
    servers:
      - controller1 192.168.0.11:5672 check inter 2s rise 2 fall 3 resource rabbitmq
      - controller2 192.168.0.12:5672 check inter 2s rise 2 fall 3 resource rabbitmq
      - controller3 192.168.0.13:5672 check inter 2s rise 2 fall 3 resource rabbitmq

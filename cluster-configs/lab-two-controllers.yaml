# Two controllers without fencing, with Horizon and Keystone behind a virtual IP.
#
#   haven plan -f lab-two-controllers.yaml     previews the changes
#   haven apply -f lab-two-controllers.yaml    applies all of them, or none
#
# Create the cluster first; a file cannot add nodes, and its "nodes" section is optional:
#
#   haven cluster setup --start openstack controller1=192.168.0.10 controller2=192.168.0.11
cluster: openstack
format: 2
nodes:
  - name: controller1
    addresses: [192.168.0.10]
  - name: controller2
    addresses: [192.168.0.11]

# For tests only: without fencing, both nodes run everything while they cannot reach each other.
properties:
  stonith-enabled: false
  refuse-unsafe-stop: true  # Scripts need --force to stop a node whose loss would end a service.

resources:
  - name: VirtualIP
    agent: IPaddr2
    parameters:
      ip: 192.168.0.30
      cidr_netmask: 24

# The services listen on each controller's own address, so that the load balancer can bind the same ports on the
# virtual IP. The load balancer runs on every node and needs no resource.
listeners:
  - name: horizon
    bind: 192.168.0.30:80
    mode: http
    cookie: SERVERID insert indirect nocache
    timeout-connect: 10s
    timeout-client: 180s
    servers:
      - controller1 192.168.0.10:80 cookie controller1 check inter 1s
      - controller2 192.168.0.11:80 cookie controller2 check inter 1s

  - name: keystone-admin
    bind: 192.168.0.30:35357
    mode: tcp
    timeout-connect: 10s
    servers:
      - controller1 192.168.0.10:35357 check inter 1s
      - controller2 192.168.0.11:35357 check inter 1s

  - name: keystone-public
    bind: 192.168.0.30:5000
    mode: tcp
    timeout-connect: 10s
    servers:
      - controller1 192.168.0.10:5000 check inter 1s
      - controller2 192.168.0.11:5000 check inter 1s

<?xml version="1.0" encoding="utf-8"?>
<service>
  <short>Haven</short>
  <description>Traffic between the nodes of a Haven cluster. Open the ports of load balancer listeners separately.</description>
  <port protocol="udp" port="5480"/>
</service>

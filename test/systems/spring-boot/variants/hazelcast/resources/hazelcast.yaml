# Two members on loopback. The map has Hazelcast's default of one synchronous backup.
hazelcast:
  properties:
    hazelcast.phone.home.enabled: false
    hazelcast.socket.bind.any: false
  network:
    port:
      port: ${member.port}
      auto-increment: false
    interfaces:
      enabled: true
      interfaces: [127.0.0.1]
    join:
      auto-detection:
        enabled: false
      tcp-ip:
        enabled: true
        member-list: ["127.0.0.1:${member.other}"]

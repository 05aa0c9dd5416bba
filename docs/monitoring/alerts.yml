groups:
  - name: session-mesh
    rules:
      - alert: SessionMeshNodeDown
        expr: session_mesh_problems{id="node-down"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach another node"
          runbook: docs/guides/MONITORING.md#node-down
      - alert: SessionMeshNodeNotScraped
        expr: up{job="session-mesh"} == 0
        for: 5m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer Prometheus"
          runbook: docs/guides/MONITORING.md#node-not-scraped
      - alert: SessionMeshNoNodeScraped
        expr: max(up{job="session-mesh"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No node of session-mesh answers Prometheus"
          runbook: docs/guides/MONITORING.md#no-node-scraped
      - alert: SessionMeshTargetsVanished
        expr: absent(up{job="session-mesh"})
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: "Prometheus knows no node of session-mesh"
          runbook: docs/guides/MONITORING.md#targets-vanished
      - alert: SessionMeshNodeNotReady
        expr: session_mesh_problems{id="node-not-ready"} > 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is not ready for traffic"
          runbook: docs/guides/MONITORING.md#node-not-ready
      - alert: SessionMeshNodeFailed
        expr: session_mesh_problems{id="node-failed"} > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has stopped because of a bug"
          runbook: docs/guides/MONITORING.md#node-failed
      - alert: SessionMeshNodeRefused
        expr: session_mesh_problems{id="node-refused"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses a node or is refused by one"
          runbook: docs/guides/MONITORING.md#node-refused
      - alert: SessionMeshClockOff
        expr: session_mesh_problems{id="clock-off"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} has a wrong clock"
          runbook: docs/guides/MONITORING.md#clock-off
      - alert: SessionMeshPeerBehind
        expr: session_mesh_problems{id="peer-behind"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has a peer that accepts no changes"
          runbook: docs/guides/MONITORING.md#peer-behind
      - alert: SessionMeshLimitNear
        expr: session_mesh_problems{id="limit-near"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is above 80 % of a limit"
          runbook: docs/guides/MONITORING.md#limit-near
      - alert: SessionMeshLimitReached
        expr: session_mesh_problems{id="limit-reached"} > 0
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} refuses work at a limit"
          runbook: docs/guides/MONITORING.md#limit-reached
      - alert: SessionMeshAcksDegraded
        expr: session_mesh_problems{id="acks-degraded"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} answers before writes are replicated"
          runbook: docs/guides/MONITORING.md#acks-degraded
      - alert: SessionMeshStaleReads
        expr: session_mesh_problems{id="stale-reads"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} serves old session data"
          runbook: docs/guides/MONITORING.md#stale-reads
      - alert: SessionMeshStorageFailing
        expr: session_mesh_problems{id="storage-failing"} > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} cannot write to its disk"
          runbook: docs/guides/MONITORING.md#storage-failing
      - alert: SessionMeshUnreadableSessions
        expr: session_mesh_problems{id="unreadable-sessions"} > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot read sessions of another version"
          runbook: docs/guides/MONITORING.md#unreadable-sessions
      - alert: SessionMeshFramesRejected
        expr: session_mesh_problems{id="frames-rejected"} > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} receives invalid data"
          runbook: docs/guides/MONITORING.md#frames-rejected
      - alert: SessionMeshProblem
        expr: session_mesh_problems{id!~"node-down|node-not-ready|node-failed|node-refused|clock-off|peer-behind|limit-near|limit-reached|acks-degraded|stale-reads|storage-failing|unreadable-sessions|frames-rejected"} > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has the problem {{ $labels.id }}"
          runbook: "docs/guides/MONITORING.md#{{ $labels.id }}"
      - alert: SessionMeshCopiesDiffer
        expr: increase(session_mesh_copies_differing_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has found a session whose copies differ"
          runbook: docs/guides/MONITORING.md#copies-differ

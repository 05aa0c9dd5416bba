# For package.yml. Sets session_mesh_stranded to the applications that would have no server while
# this host's sidecar restarts. `status --json` decides that, in `servedOnlyHere`.
# These tasks only leave out the applications that no other host has ever had.
- name: Ask the sidecar which Tomcats it knows
  ansible.builtin.command: session-mesh status --json
  register: session_mesh_before
  changed_when: false
  failed_when: false
# A sidecar that restarts forgets a Tomcat that is down, so later hosts need this answer.
- name: Remember them
  ansible.builtin.set_fact:
    session_mesh_known:
      "{{ ((session_mesh_before.stdout | default('', true) or '{}') | from_json).applications
      | default([]) | rejectattr('state', 'eq', 'unknown') | list }}"
    session_mesh_stranded: ""

- name: Wait for another Tomcat
  when: session_mesh_is_guarded | bool
  vars:
    # Another Tomcat on this host is no help, because it has the same sidecar. The row of a machine
    # that answers and lacks the application is `unknown`, like that of a machine that is off. A
    # connected Tomcat that has reported nothing may have any application, and a host that Ansible
    # cannot reach may have such a Tomcat. A `bare` one has answered that it has none.
    session_mesh_alone: >-
      {%- set status = (session_mesh_now.stdout | default('', true) or '{}') | from_json -%}
      {%- set answering = status.members | default([]) | selectattr('report', 'defined') | list -%}
      {%- set ready = answering | selectattr('report.isReady') | map(attribute='node') | list -%}
      {%- set rows = status.applications | default([]) if status.node | default('') in ready else [] -%}
      {%- set earlier = session_mesh_hosts | map('extract', hostvars)
        | selectattr('session_mesh_known', 'defined') | map(attribute='session_mesh_known')
        | flatten -%}
      {%- set heard = rows | rejectattr('state', 'eq', 'unknown') | map(attribute='node') | list -%}
      {%- set asked = session_mesh_connected.results -%}
      {%- set told = asked | selectattr('stdout', 'defined') | selectattr('stdout') | list -%}
      {%- set bare = told | selectattr('rc') | map(attribute='stdout') | map('from_json')
        | selectattr('node', 'defined') | map(attribute='node') | list -%}
      {%- set connected = rows if asked | rejectattr('stdout', 'defined') | list
        else told | map(attribute='stdout') | map('from_json') | selectattr('node', 'defined') -%}
      {%- set unheard = connected | map(attribute='node') | reject('in', heard + bare) | list -%}
      {%- set names = [] -%}
      {%- for own in rows if own.node == status.node and own.name in status.servedOnlyHere -%}
        {%- set known = [] -%}
        {%- for row in rows if row.name == own.name and row.node != own.node -%}
          {%- if row.state != 'unknown' or row.node not in answering | map(attribute='node') | list
            or row.node in unheard
            or earlier | selectattr('name', 'eq', row.name) | selectattr('node', 'eq', row.node) | list -%}
            {%- set _ = known.append(row) -%}
          {%- endif -%}
        {%- endfor -%}
        {%- if known -%}{%- set _ = names.append(own.name) -%}{%- endif -%}
      {%- endfor -%}
      {{- names | unique | join(', ') -}}
  block:
    - name: Find the other hosts where `tomcat install` has connected a Tomcat's unit
      ansible.builtin.shell: session-mesh status --json;
        ls /etc/systemd/system/*.d/10-session-mesh.conf >/dev/null
      delegate_to: "{{ item }}"
      loop: "{{ session_mesh_hosts | reject('eq', inventory_hostname) | list }}"
      ignore_unreachable: true
      ignore_errors: true # or the play ends at a host that is off
      register: session_mesh_connected
      changed_when: false
      failed_when: false
    - name: Wait until another Tomcat serves each application of this host
      ansible.builtin.command: session-mesh status --json
      register: session_mesh_now
      until: not session_mesh_alone
      retries: 6
      delay: 10
      changed_when: false
      failed_when: false
    - name: Name the applications that have none
      ansible.builtin.set_fact:
        session_mesh_stranded: "{{ session_mesh_alone or '' }}"
    - name: Wait until the balancer has taken the other Tomcat back
      ansible.builtin.wait_for:
        timeout: "{{ session_mesh_pause | default(6) }}"
      when: session_mesh_now.attempts > 1 and session_mesh_stranded | length == 0

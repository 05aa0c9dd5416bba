# Joins the hosts of a play to the cluster of their group, or founds it. Import it into a play that
# runs as root and gathers facts. See docs/guides/SIDECAR.md#ansible
#
#   session_mesh_group           the group with all machines of the cluster; default: tomcats
#   session_mesh_package         a .deb or .rpm on the control machine, to install first; default: none
#   session_mesh_pause           the seconds that the balancer needs to take a host back; default: 6
#   session_mesh_allow_downtime  true, to upgrade under an application's last Tomcat; default: false

- name: "Begin. These tasks need `strategy: linear`, or each host would found a cluster"
  ansible.builtin.set_fact:
    session_mesh_hosts: "{{ groups[session_mesh_group | default('tomcats')] | default([]) }}"
# No variable names the strategy. But where run_once has no effect, Ansible ends the run at this
# module, even if its task is skipped.
- name: Refuse the strategies free and host_pinned
  ansible.builtin.pause: { seconds: 1 }
  when: false
- name: Refuse a host outside the group
  ansible.builtin.fail:
    msg:
      "{{ inventory_hostname }} is not in the group {{ session_mesh_group | default('tomcats') }}.
      Set session_mesh_group to the group with all machines of the cluster."
  when: inventory_hostname not in session_mesh_hosts

- name: Install the package on one host after the other
  ansible.builtin.include_tasks: package.yml
  loop: "{{ ansible_play_batch }}"
  loop_control: { loop_var: session_mesh_turn }
  when: session_mesh_package | default('', true) | length > 0

- name: Get the token of the group's cluster
  run_once: true
  vars:
    session_mesh_silent: "{{ session_mesh_found.results | rejectattr('stat', 'defined')
      | map(attribute='item') | list }}"
    session_mesh_configured: "{{ session_mesh_found.results | selectattr('stat', 'defined')
      | selectattr('stat.exists') | map(attribute='item') | list }}"
    session_mesh_source: "{{ session_mesh_configured[0] | default(inventory_hostname) }}"
  block:
    - name: Find the configured hosts, whatever the limit
      ansible.builtin.stat: { path: /etc/session-mesh.json }
      delegate_to: "{{ item }}"
      loop: "{{ session_mesh_hosts }}"
      ignore_unreachable: true
      ignore_errors: true # or run_once ends the play at a host that is off
      register: session_mesh_found
    - name: Refuse to found a cluster while a host is silent
      ansible.builtin.fail:
        msg: "{{ session_mesh_silent | join(', ') }} may have a cluster, and did not answer."
      when: session_mesh_silent | length > 0 and session_mesh_configured | length == 0
    - name: Found the cluster, or renew its token
      ansible.builtin.command: session-mesh init --no-start
        {{ '' if session_mesh_configured else '--address ' ~ ansible_facts.default_ipv4.address }}
      delegate_to: "{{ session_mesh_source }}"
      register: session_mesh_init
      changed_when: "'Nothing changed.' not in session_mesh_init.stdout"
    - name: Read the token
      ansible.builtin.slurp: { src: /etc/session-mesh/join-token }
      delegate_to: "{{ session_mesh_source }}"
      register: session_mesh_token
      no_log: true
    - name: Compare the keys of the configured hosts
      ansible.builtin.command:
        cmd: session-mesh join --no-start
        stdin: "{{ session_mesh_token.content | b64decode }}"
      delegate_to: "{{ item }}"
      loop: "{{ session_mesh_configured }}"
      register: session_mesh_compared
      changed_when: false
      failed_when: false
      no_log: true
    - name: Refuse conflicting keys
      ansible.builtin.fail:
        msg: "{{ item.item }} conflicts with {{ session_mesh_source }}: {{ item.stderr or item.stdout }}"
      # The invocation has the token.
      loop: "{{ session_mesh_compared.results | map('combine', {'invocation': ''}) | list }}"
      when: item.rc != 0 or 'SM_SETUP_TOKEN_KEYS' in item.stdout

- name: Join the cluster
  ansible.builtin.command:
    cmd: session-mesh join
    stdin: "{{ session_mesh_token.content | b64decode }}"
  throttle: 1
  register: session_mesh_join
  changed_when: "'Nothing changed.' not in session_mesh_join.stdout"
  failed_when: false
  no_log: true
- name: Show why the host has not joined
  ansible.builtin.fail: { msg: "{{ session_mesh_join.stderr }}" }
  when: session_mesh_join.rc != 0

# One host's turn, for sidecar.yml. An upgrade restarts the sidecar, so a failure ends the play
# before the next host.
- name: Install the package
  when: inventory_hostname == session_mesh_turn and not ansible_check_mode
  any_errors_fatal: true
  vars:
    session_mesh_kind: "{{ session_mesh_package | splitext | last }}"
    session_mesh_copy: "{{ session_mesh_folder.path }}/session-mesh{{ session_mesh_kind }}"
    session_mesh_installers:
      .deb: [apt-get, install, -y, --allow-downgrades]
      .rpm: [dnf, install, -y]
    session_mesh_simulators:
      .deb: [apt-get, install, --simulate, -y, --allow-downgrades]
      .rpm: [dnf, install, --assumeno]
    session_mesh_unchanged: already the newest version|Nothing to do
    session_mesh_units: "{{ session_mesh_running.stdout_lines | default([]) }}"
    session_mesh_earlier: "{{ (session_mesh_now.stdout | default('', true) or '{}') | from_json }}"
    session_mesh_serving: "{{ session_mesh_earlier.applications | default([])
      | selectattr('state', 'eq', 'serving') | list }}"
    session_mesh_served_here: "{{ session_mesh_serving
      | selectattr('node', 'eq', session_mesh_earlier.node | default('')) | map(attribute='name') | list }}"
  block:
    - name: Refuse another kind of file, or of pause
      ansible.builtin.fail:
        msg: session_mesh_package must name a .deb or an .rpm, and session_mesh_pause whole seconds.
      when: session_mesh_kind not in session_mesh_installers
        or session_mesh_pause | default(6) | string is not match('[0-9]+$')
    - name: Make a folder for the package
      ansible.builtin.tempfile: { state: directory }
      register: session_mesh_folder
      changed_when: false
    - name: Copy the package
      ansible.builtin.copy:
        src: "{{ session_mesh_package }}"
        dest: "{{ session_mesh_copy }}"
        mode: "0644"
      changed_when: false
    - name: Find out whether the package would change
      ansible.builtin.command:
        argv: "{{ session_mesh_simulators[session_mesh_kind] + [session_mesh_copy] }}"
      environment: { LC_ALL: C, DEBIAN_FRONTEND: noninteractive }
      register: session_mesh_trial
      changed_when: false
      failed_when: false
    - name: Find the applications that have no other Tomcat
      ansible.builtin.import_tasks: last-tomcat.yml
      vars:
        session_mesh_is_guarded: "{{ not session_mesh_allow_downtime | default(false) | bool and
          session_mesh_trial.stdout | default('') is not search(session_mesh_unchanged) }}"
    # The jar of 0.19 hands its users over only when Tomcat stops, and that package's status lacks
    # `servedOnlyHere`. If the users have no other Tomcat, a stop would only lengthen their outage.
    - name: Find the Tomcats that must stop before their sidecar does
      when:
        - session_mesh_stranded | length == 0
        - session_mesh_earlier.servedOnlyHere is not defined
        - session_mesh_serving | rejectattr('node', 'eq', session_mesh_earlier.node | default(''))
          | selectattr('name', 'in', session_mesh_served_here) | list | length > 0
      ansible.builtin.shell: |
        for file in /etc/systemd/system/*.d/10-session-mesh.conf; do
          unit=$(basename "$(dirname "$file")" .d)
          if test -e "$file" && systemctl is-active "$unit" >/dev/null; then echo "$unit"; fi
        done
      register: session_mesh_running
      changed_when: false
    - name: Stop those Tomcats
      when: session_mesh_units | length > 0
      ansible.builtin.command:
        argv: "{{ ['systemctl', 'stop'] + session_mesh_units }}"
    - name: Run the package manager
      when: session_mesh_stranded | length == 0
      ansible.builtin.command:
        argv: "{{ session_mesh_installers[session_mesh_kind] + [session_mesh_copy] }}"
      environment: { LC_ALL: C, DEBIAN_FRONTEND: noninteractive }
      register: session_mesh_install
      changed_when: session_mesh_install.stdout is not search(session_mesh_unchanged)
      failed_when: false
    - name: Start those Tomcats again, even if the package was not installed
      when: session_mesh_units | length > 0
      ansible.builtin.command:
        argv: "{{ ['systemctl', 'start'] + session_mesh_units }}"
    - name: Remove the copy
      ansible.builtin.file: { path: "{{ session_mesh_folder.path }}", state: absent }
      changed_when: false
    - name: Refuse to restart the sidecar under an application's last Tomcat
      ansible.builtin.fail:
        msg: "Only {{ inventory_hostname }} still serves {{ session_mesh_stranded }}, and an upgrade
          of its sidecar would fail requests. Repair another Tomcat first, or leave this host out
          with --limit '!{{ inventory_hostname }}'. To interrupt its users, set
          session_mesh_allow_downtime=true."
      when: session_mesh_stranded | length > 0
    - name: Show why the package was not installed
      ansible.builtin.fail:
        msg: "{{ session_mesh_install.stderr or session_mesh_install.msg }}"
      when: session_mesh_install.rc != 0

    # Also without a change, since an earlier run may have stopped at this host.
    - name: Find out whether systemd should be running the sidecar
      ansible.builtin.shell: test -d /run/systemd/system && test -e /etc/session-mesh.json &&
        { systemctl is-enabled session-mesh || systemctl is-active session-mesh; }
      register: session_mesh_service
      changed_when: false
      failed_when: false
    - name: Wait for the sidecar and the balancer
      when: session_mesh_service.rc == 0
      block:
        - name: Start the sidecar if it is stopped
          ansible.builtin.systemd: { name: session-mesh, state: started }
          register: session_mesh_start
        # The exit code would also speak of a machine that is off.
        - name: Wait until this sidecar is ready
          ansible.builtin.command: session-mesh status --json
          register: session_mesh_status
          until: ((session_mesh_status.stdout or '{}') | from_json).members | default([])
            | selectattr('isSelf') | selectattr('report.isReady') | list | length > 0
          retries: 120
          delay: 1
          changed_when: false
          failed_when: false
        # Because of `failed_when`, Ansible goes on after the last try.
        - name: Refuse to go on without this sidecar
          ansible.builtin.fail:
            msg: The sidecar on {{ inventory_hostname }} is not ready. Run `session-mesh doctor` there.
          when: session_mesh_status is failed
        - name: Wait until those Tomcats serve again
          when: session_mesh_units | length > 0
          ansible.builtin.command: session-mesh status --json
          register: session_mesh_after
          until: session_mesh_served_here is subset(
            ((session_mesh_after.stdout or '{}') | from_json).applications | default([])
            | selectattr('node', 'eq', session_mesh_earlier.node)
            | selectattr('state', 'eq', 'serving') | map(attribute='name') | list)
          retries: 120
          delay: 2
          changed_when: false
          failed_when: false
        - name: Refuse to go on without those Tomcats
          ansible.builtin.fail:
            msg: An application on {{ inventory_hostname }} does not serve after Tomcat's restart.
              Run `session-mesh status` to see which, and read Tomcat's log there.
          when: session_mesh_after is failed
        - name: Wait until the balancer has taken this host back
          ansible.builtin.wait_for:
            timeout: "{{ session_mesh_pause | default(6) }}"
          when: session_mesh_install is changed or session_mesh_start is changed
            or session_mesh_status.attempts > 1

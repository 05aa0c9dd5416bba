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
    - name: Run the package manager
      when: session_mesh_stranded | length == 0
      ansible.builtin.command:
        argv: "{{ session_mesh_installers[session_mesh_kind] + [session_mesh_copy] }}"
      environment: { LC_ALL: C, DEBIAN_FRONTEND: noninteractive }
      register: session_mesh_install
      changed_when: session_mesh_install.stdout is not search(session_mesh_unchanged)
      failed_when: false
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
        - name: Wait until the balancer has taken this host back
          ansible.builtin.wait_for:
            timeout: "{{ session_mesh_pause | default(6) }}"
          when: session_mesh_install is changed or session_mesh_start is changed
            or session_mesh_status.attempts > 1

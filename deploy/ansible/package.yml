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
    - name: Run the package manager
      ansible.builtin.command:
        argv: "{{ session_mesh_installers[session_mesh_kind] + [session_mesh_copy] }}"
      environment: { LC_ALL: C, DEBIAN_FRONTEND: noninteractive }
      register: session_mesh_install
      changed_when: session_mesh_install.stdout is not search('already the newest version|Nothing to do')
      failed_when: false
    - name: Remove the copy
      ansible.builtin.file: { path: "{{ session_mesh_folder.path }}", state: absent }
      changed_when: false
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

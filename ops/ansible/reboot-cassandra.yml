# Reboots the Cassandra hosts of one data centre, one at a time. app1 is an instance of Holdfast in that data centre.
# See docs/storage/cassandra.md#reboot-every-cassandra-host.
- hosts: cassandra_eqiad
  serial: 1
  tasks:
    - name: Wait until this host may stop
      ansible.builtin.command: holdfast ok-to-stop {{ hostvars[inventory_hostname].ansible_host | default(inventory_hostname) }} --wait 30m
      delegate_to: app1
      become: true
      changed_when: false
    - name: Write the data to the disk
      ansible.builtin.command: nodetool drain
    - name: Reboot
      ansible.builtin.reboot:
      become: true
    - name: Wait until this host reaches a quorum
      ansible.builtin.command: holdfast status --wait 30m
      delegate_to: app1
      changed_when: false

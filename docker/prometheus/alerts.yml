# Alerts for rfs. The job names are those of prometheus.yml. Each alert says what to do, and `runbook` names the section of
# the documentation that explains it.
groups:
  - name: rfs-namenodes
    rules:
      - alert: RfsNoLeader
        expr: sum(rfs_raft_is_leader or 0 * up{job="rfs-namenode"}) == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "No namenode is the leader. Clients cannot write."
          action: 'Run "rfs haadmin -status" and start the members that are unreachable.'
          runbook: docs/recover/checklist.md
      - alert: RfsFederationNameserviceSilent
        expr: max(rfs_federation_silent_nameservices and on (instance) rfs_raft_is_leader == 1) > 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "A nameservice of the federation has no leader. Its files are unavailable."
          action: '"rfs federation status" shows which one, unless it is the root group. Start its namenodes.'
          runbook: docs/recover/checklist.md
      - alert: RfsFederationAdvice
        expr: max(rfs_federation_advice) > 0
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "The federation controller has advice that has not been applied."
          action: '"rfs federation status" shows the advice.'
          runbook: docs/recover/checklist.md
      - alert: RfsNamenodeDown
        expr: up{job="rfs-namenode"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The namenode {{ $labels.instance }} does not respond."
          action: "Check the end of its log, and restart it. Until then, do not stop another namenode."
          runbook: docs/recover/troubleshooting.md#namenodes-and-journal-nodes
      - alert: RfsSafeMode
        expr: rfs_safe_mode == 1 and on (instance) rfs_raft_is_leader == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The file system has been in safe mode for 15 minutes. Clients cannot write."
          action: '"rfs doctor" shows the cause. The usual remedy is to start the datanodes that are down.'
          runbook: docs/recover/checklist.md
      - alert: RfsUserThrottled
        expr: max(rfs_throttled_users) > 0
        for: 24h
        labels: { severity: warning }
        annotations:
          summary: "A user has been throttled for a day."
          action: '"rfs throttle" lists the throttled users. If the cause is resolved, run "rfs throttle USER off".'
          runbook: docs/operate/slow-operations.md#throttle-a-user
      - alert: RfsNamenodeBehind
        expr: >-
          max by (group) (rfs_committed_index * on (instance) group_left (group) rfs_raft_group_info)
          - on (group) group_right () (rfs_applied_index * on (instance) group_left (group) rfs_raft_group_info) > 100000
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The namenode {{ $labels.instance }} is {{ $value }} changes behind the others."
          action: "Check its disk and CPU. If it is fetching a snapshot, wait."
          runbook: docs/operate/namenodes.md#failover-and-behavior-during-failures
      - alert: RfsDiskSilent
        expr: rfs_disk_stall_seconds > 5
        labels: { severity: critical }
        annotations:
          summary: "The disk of the namenode {{ $labels.instance }} has been unresponsive for {{ $value | humanizeDuration }}."
          action: "Check the disk or replace it. Other namenodes continue."
          runbook: docs/operate/namenodes.md#failover-and-behavior-during-failures
      - alert: RfsNamespaceUntrusted
        expr: rfs_member_trusted == 0 and on (instance) rfs_raft_is_leader == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The namespace of the leader {{ $labels.instance }} is damaged or disputed. No replicas are deleted."
          action: '"rfs haadmin -status" names the cause and the command that settles it.'
          runbook: docs/recover/damaged-member.md
      - alert: RfsMemberUnhealthy
        expr: rfs_member_healthy == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is damaged, is low on disk space, makes no progress or keeps restarting."
          action: '"rfs haadmin -status" names the cause. Do not stop another member.'
          runbook: docs/recover/damaged-member.md
      - alert: RfsMemberRepaired
        expr: increase(rfs_member_repairs_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} has replaced a damaged or diverged store."
          action: "Check the disk and the memory of its machine."
          runbook: docs/recover/damaged-member.md
      - alert: RfsNameDirectoryFailed
        expr: rfs_name_directories_failed > 0
        labels: { severity: warning }
        annotations:
          summary: "A name directory of {{ $labels.instance }} has failed and is no longer written."
          action: "Repair or replace its disk, and restart the node."
          runbook: docs/operate/disks.md#replace-a-redundant-name-directory
      - alert: RfsStoreUnavailable
        expr: rfs_store_available == 0
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "The namenode {{ $labels.instance }} cannot reach the remote store. Requests that need the store are blocked."
          action: '"rfs doctor" shows the error. Start the servers of rfs.store, or repair the network to them.'
          runbook: docs/operate/stores.md#when-the-store-fails
      - alert: RfsStoreBehind
        expr: rfs_store_buffer_bytes / rfs_store_buffer_limit_bytes > 0.25
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The write buffer of the namenode {{ $labels.instance }} is filling up because the remote store is too slow."
          action: "Check the disks and the load of the servers of rfs.store."
          runbook: docs/operate/stores.md#when-the-store-fails
      - alert: RfsBackupOld
        expr: min(rfs_backup_age_seconds) > 2 * max(rfs_backup_interval_seconds)
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "No backup of the namespace has succeeded for more than two intervals."
          action: '"rfs doctor" shows the cause. Check that rfs.backup.dir has free space, and that safe mode is off.'
          runbook: docs/recover/disaster-recovery.md#scheduled-backups
      - alert: RfsPoliciesOld
        expr: rfs_policies_age_seconds > 10 * rfs_policies_interval_seconds
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The namenode {{ $labels.instance }} has failed to fetch the access policies in ten polls, so policy changes have no effect."
          action: '"rfs doctor" shows the cause. Check Ranger Admin, or rfs.ranger.policy.file.'
          runbook: docs/secure/ranger.md#when-policies-cannot-be-loaded
      - alert: RfsPoliciesPartlyIgnored
        expr: rfs_policies_warnings > 0
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: "The access policies of the namenode {{ $labels.instance }} have unsupported settings, or parts without effect."
          action: '"rfs doctor" names them. Correct them in Ranger Admin, or in rfs.ranger.policy.file.'
          runbook: docs/secure/ranger.md#settings-of-rangers-plugin
      - alert: RfsJournalSlow
        expr: histogram_quantile(0.99, rate(rfs_journal_sync_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "The journal of {{ $labels.instance }} takes up to {{ $value | humanizeDuration }} to write a change."
          action: "Give the name directory a faster disk, or a disk that no other program uses."
          runbook: docs/operate/monitoring.md
      - alert: RfsChangesRefused
        expr: rate(rfs_proposals_refused_total[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} rejects changes because too many are queued."
          action: "Check for a slow journal disk, and find the busiest users in the console."
          runbook: docs/operate/monitoring.md
      - alert: RfsCallsSentBack
        expr: rate(rfs_calls_without_leader_total[5m]) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} cannot reach a leader for client requests."
          action: 'Check the network between the namenodes and run "rfs haadmin -status".'
          runbook: docs/operate/namenodes.md#failover-and-behavior-during-failures
      - alert: RfsAuditLinesLost
        expr: increase(rfs_audit_lines_lost_total[10m]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} could not write {{ $value | humanize }} lines of its audit log."
          action: "Free space on the disk of the audit log, or move the log to a faster disk."
          runbook: docs/operate/monitoring.md#audit-log
  - name: rfs-blocks
    rules:
      - alert: RfsBlocksMissing
        expr: rfs_blocks_missing > 0 and on (instance) rfs_raft_is_leader == 1
        for: 1m
        labels: { severity: critical }
        annotations:
          summary: "{{ $value }} blocks have no good replica, or too few internal blocks of a block group. Their files cannot be read."
          action: 'Start the datanodes that are down, with their original directories. "rfs fsck / --explain" names the files and datanodes.'
          runbook: docs/recover/checklist.md
      - alert: RfsBlocksInDanger
        expr: rfs_blocks_highest_priority > 0 and on (instance) rfs_raft_is_leader == 1
        for: 30m
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} blocks have had only one replica, or no spare internal block, for 30 minutes."
          action: 'Start datanodes that are down, or add new ones. "rfs dfsadmin -metasave" lists the under-replicated blocks.'
          runbook: docs/recover/checklist.md
      - alert: RfsBlocksCorrupt
        expr: rfs_blocks_corrupt + rfs_block_groups_parity_mismatch > 0 and on (instance) rfs_raft_is_leader == 1
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} blocks have had corrupt replicas or wrong parity for an hour. Corrupt replicas are normally replaced within minutes."
          action: '"rfs fsck / --explain" lists the blocks and the remedy.'
          runbook: docs/recover/checklist.md
      - alert: RfsSpaceLow
        expr: rfs_remaining_bytes / rfs_capacity_bytes < 0.1 and on (instance) rfs_raft_is_leader == 1
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "Only {{ $value | humanizePercentage }} of the space is free."
          action: 'Delete files, empty the trash, or add datanodes and run "rfs balancer".'
          runbook: docs/recover/troubleshooting.md#the-cluster-is-running-out-of-space
      - alert: RfsLifecycleFails
        expr: increase(rfs_lifecycle_failures_total[2h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "Lifecycle rules could not remove {{ $value | humanize }} files."
          action: "The log of {{ $labels.instance }} has the cause."
          runbook: docs/data/deletion.md#permissions-and-failures
  - name: rfs-datanodes
    rules:
      - alert: RfsDatanodeDown
        expr: up{job="rfs-datanode"} == 0
        for: 2m
        labels: { severity: warning }
        annotations:
          summary: "The datanode {{ $labels.instance }} does not respond."
          action: "Check the end of its log, and restart it. Meanwhile, its blocks are re-replicated from other datanodes."
          runbook: docs/recover/troubleshooting.md#a-datanode-is-dead
      - alert: RfsVolumeFailed
        expr: rfs_datanode_volumes_failed > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value }} volumes of the datanode {{ $labels.instance }} have failed."
          action: "Replace the disk that its log names, and restart the datanode."
          runbook: docs/operate/disks.md#replace-a-failed-datanode-disk
      - alert: RfsDatanodeFull
        expr: rfs_datanode_available_bytes / rfs_datanode_capacity_bytes < 0.05
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The datanode {{ $labels.instance }} has only {{ $value | humanizePercentage }} of its space left."
          action: 'Run "rfs balancer". If all datanodes are full, add disks or datanodes.'
          runbook: docs/recover/troubleshooting.md#a-datanodes-disk-is-full
      - alert: RfsReplicasDamaged
        expr: increase(rfs_datanode_scan_damaged_total[1h]) + increase(rfs_datanode_corrupt_total[1h]) > 0
        labels: { severity: warning }
        annotations:
          summary: "{{ $value | humanize }} replicas on {{ $labels.instance }} are corrupt. They are re-replicated from good replicas."
          action: "If this happens again, the disk is failing: replace it."
          runbook: docs/recover/troubleshooting.md#a-replica-is-damaged
  - name: rfs-mirrors
    rules:
      - alert: RfsMirrorBehind
        expr: rfs_mirror_lag_seconds > 900 or rfs_mirror_skipped_entries > 0 or up{job="rfs-mirror"} == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "The mirror {{ $labels.instance }} is down, skips entries, or is more than 15 minutes behind. A disaster would lose those changes."
          action: "Check its output for the reason why it stopped or why its rounds fail. If the rounds are only slow, raise --bandwidth or --streams."
          runbook: docs/recover/mirror.md#when-the-mirror-exits-with-an-error
  - name: rfs-processes
    rules:
      - alert: RfsScanOverdue
        expr: rfs_scan_overdue_seconds > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: 'The scan "{{ $labels.scan }}" of {{ $labels.instance }} is overdue. Damage may stay unnoticed.'
          action: "Look for a slow disk, long repairs or frequent restarts, and check the settings of the scan."
          runbook: docs/operate/monitoring.md#overdue-scans
      - alert: RfsDaemonBusy
        expr: rate(rfs_event_loop_delay_seconds_total[5m]) > 0.25 or avg without (worker) (rate(rfs_worker_busy_seconds_total[5m])) > 0.9
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} is CPU-bound. Client requests are delayed."
          action: "Check for other processes on the machine, and find the busiest users with rfs top. If cores are idle, raise rfs.datanode.workers or rfs.s3.workers, or rfs.namenode.rpc.workers if a namenode already has workers."
          runbook: docs/operate/monitoring.md
      - alert: RfsReadsSaturateNamenode
        expr: >
          rate(rfs_main_thread_busy_seconds_total[5m]) > 0.8
          and sum without (method) (rate(rfs_rpc_call_seconds_count{method=~"ClientProtocol.get(FileInfo|FileLinkInfo|LocatedFileInfo|BlockLocations|Listing|BatchedListing)"}[5m]))
          > clamp_min(0.75 * sum without (method) (rate(rfs_rpc_call_seconds_count[5m])), 1000)
          unless rfs_workers > 0
        for: 10m
        labels: { severity: warning }
        annotations:
          summary: "Reads saturate the main thread of {{ $labels.instance }}. Client requests are delayed."
          action: "Set rfs.namenode.rpc.workers to the number of its cores minus two, at least 2 and at most 8, and restart the namenode."
          runbook: docs/operate/slow-operations.md#find-the-bottleneck
      - alert: RfsFilesRunOut
        expr: process_open_fds{job=~"rfs-.*"} / process_max_fds > 0.8
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: "{{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors."
          action: "Raise its limit (ulimit -n, or LimitNOFILE in systemd) and restart it."
          runbook: docs/recover/troubleshooting.md#file-descriptors-run-out
  - name: rfs-certificates
    rules:
      - alert: RfsCertificateExpiring
        expr: rfs_certificate_expiry_timestamp_seconds - time() < 30 * 86400
        for: 1h
        labels: { severity: warning }
        annotations:
          summary: "The {{ $labels.certificate }} certificate of {{ $labels.instance }} or its CA expires in {{ $value | humanizeDuration }}."
          action: 'Run "rfs cert" again and copy the files, or replace the keystore. No restart is needed.'
          runbook: docs/secure/authentication.md#renew-certificates

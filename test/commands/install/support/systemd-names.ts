/**
 * What muster writes for systemd, runs, or tells people to type. Before you add a name, look up its first version: the man pages of
 * systemd 257 say "Added in version", and the source of RHEL 8 has what its 239 got later.
 */

const words = (text: string): readonly string[] => text.trim().split(/\s+/);

/** Known to systemd 239-61 of RHEL 8, the oldest supported one. */
export const directives = words(`
  After Also Before BindReadOnlyPaths BindsTo CapabilityBoundingSet CollectMode ConditionKernelCommandLine ConditionPathExists ConditionPathExistsGlob
  Conflicts DefaultDependencies Description DeviceAllow
  DevicePolicy Documentation Environment EnvironmentFile ExecCondition ExecReload ExecStart ExecStartPost ExecStartPre ExecStop ExecStopPost IPAddressDeny
  IgnoreOnIsolate IgnoreSIGPIPE KeyringMode KillMode KillSignal LimitMEMLOCK LockPersonality LogLevelMax MemoryDenyWriteExecute NoNewPrivileges NotifyAccess
  OnFailure Options PartOf PrivateDevices PrivateMounts PrivateNetwork PrivateTmp ProtectControlGroups ProtectHome ProtectKernelModules
  ProtectKernelTunables ProtectSystem ReadWritePaths RefuseManualStart RemainAfterExit RequiredBy Requires Requisite RequiresMountsFor Restart
  RestartPreventExitStatus RestartSec RestrictAddressFamilies RestrictNamespaces RestrictRealtime RestrictSUIDSGID RuntimeDirectory
  RuntimeDirectoryPreserve RuntimeMaxSec StandardOutput StartLimitIntervalSec StateDirectory StopWhenUnneeded SuccessExitStatus
  SyslogIdentifier SystemCallArchitectures SystemCallErrorNumber SystemCallFilter TimeoutStartSec TimeoutStopSec Type User WantedBy Wants
  OnActiveSec WorkingDirectory StartLimitBurst UnsetEnvironment DefaultEnvironment DefaultTimeoutStopSec JobTimeoutSec FailureAction
`);

/** Newer ones. An older systemd warns of the line and ignores it. */
export const newerDirectives: Readonly<Record<string, { readonly since: number; readonly without: string }>> = {
  ProtectHostname: { since: 242, without: 'nothing is missing, because muster.service only says why it is not used' },
  NetworkNamespacePath: { since: 242, without: 'nothing is missing, because muster only reads it' },
  OOMPolicy: { since: 243, without: 'the unit always continues when the kernel kills a child because memory is short' },
  ProtectKernelLogs: { since: 244, without: 'nothing is missing, because muster only switches it off' },
  ProtectProc: { since: 247, without: 'nothing is missing, because muster only switches it off' },
  ProtectClock: { since: 245, without: 'muster still has no capability to set the clock' },
  TimeoutStartFailureMode: {
    since: 246,
    without: 'systemd sends SIGTERM when the time is up, and muster starts again',
  },
  ActivationPolicy: { since: 248, without: 'nothing is missing, because muster only reads it in files of networkd' },
  OnSuccess: { since: 249, without: 'a unit gets no second stand-in, and docs/boot.md states the limit' },
  OnSuccessJobMode: { since: 249, without: 'nothing is missing, because muster writes it only with OnSuccess=' },
  Upholds: { since: 249, without: 'nothing is missing, because docs/design.md only says why muster does not use it' },
};

/** These are no directives, but answers of `systemctl show`. */
export const properties = words(
  'ActiveState ControlPID ExecMainStatus InvocationID Job MainPID NRestarts Result SubState',
);

/** Verbs and options. An older systemd refuses a command with an unknown one, so these are all known to 239. */
export const commands: Readonly<Record<string, readonly string[]>> = {
  busctl: words('call list'),
  coredumpctl: words('info'),
  journalctl: words(`
    -p -t -1 -b -e -k -u --boot --dmesg --grep --identifier --lines --list-boots --no-pager --output --output-fields --quiet --since --unit --until --vacuum-size
  `),
  systemctl: words(`
    cancel cat daemon-reload disable edit emergency enable is-active is-enabled is-failed is-system-running isolate kill list-dependencies list-jobs
    list-sockets list-unit-files list-units mask reboot reenable rescue reset-failed restart revert set-default show start status stop try-restart unmask
    -p -s --after --all --before --failed --force --full --job-mode --kill-who --no-block --no-legend --now --plain --property --quiet --reverse --root --runtime
    --show-transaction --signal --state --type --user --value --version
  `),
  'systemd-analyze': words('security verify --generators --man'),
  'systemd-cat': words('--identifier --priority'),
  'systemd-run': words('--collect --description --no-block --pipe --property --quiet --unit --wait'),
  timedatectl: words('show timesync-status --property --value'),
};

/** Newer verbs and options whose refusal muster expects. */
export const newerVerbs: typeof newerDirectives = {};

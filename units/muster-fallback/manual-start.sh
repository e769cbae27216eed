# Lifts RefuseManualStart= for one request. src/start/gate/parking/manual-start.ts has the same rules, and explains them.

while_manual_start_is_allowed() { # COMMAND UNITS
  refusing=$(show_each RefuseManualStart "$(without 'sbd.service sbd_remote.service' "$2")" | sed -n 's/ .*=yes$//p')
  trap refuse_again_and_end TERM
  for refusing_unit in $refusing; do
    mkdir -p "$runtime_units/$refusing_unit.d"
    printf '# Written by muster for one request.\n[Unit]\nRefuseManualStart=no\n' >"$runtime_units/$refusing_unit.d/zz-muster.conf"
  done
  still_refusing=
  [ -z "$refusing" ] || reload_unless_harmful || still_refusing=$refusing
  "$@"
  command_status=$?
  refuse_again
  trap - TERM
  return "$command_status"
}

refuse_again() {
  for refusing_unit in $refusing; do rm -f "$runtime_units/$refusing_unit.d/zz-muster.conf"; done
  [ -z "$refusing" ] || reload_unless_harmful
}

# A stop of the cluster ends muster-unpark.service.
refuse_again_and_end() {
  trap '' TERM
  refuse_again
  trap - TERM
  kill -TERM $$
}

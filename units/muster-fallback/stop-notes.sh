# Keeps numbers in the names of empty files. src/start/gate/stops/stop-notes.ts explains those that muster reads.
# The script keeps two more for its own restart: `overruled` has `overruled_until`, and `ended` a process that has stopped a daemon.

# Sets `note` to the greatest number of that name, or to nothing.
read_note() { # NAME
  note=
  set +f
  for note_path in "$folder/stops/$1".*; do
    [ -e "$note_path" ] || continue
    if [ "${note_path##*.}" -ge "${note:-0}" ]; then note=${note_path##*.}; fi
  done
  set -f
}

has_note() { # NAME NUMBER
  [ -e "$folder/stops/$1.$2" ]
}

write_note() { # NAME NUMBER
  has_note "$@" || { mkdir -p "$folder/stops" && true >"$folder/stops/$1.$2"; } 2>/dev/null || true
}

remove_note() { # NAME
  read_note "$1"
  [ -z "$note" ] || rm -f "$folder/stops/$1.$note"
}

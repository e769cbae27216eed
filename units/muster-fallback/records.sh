# Writes the records of a boot, even if /run is full. src/system/host/files/overflow.ts does the same, and explains it.

# An empty text removes the record.
write_record() { # PATH TEXT
  if [ -z "$2" ]; then
    rm -f "$1"
    return
  fi
  if replace_file "$1" "$2" 2>/dev/null; then return 0; fi
  record_name=${1##*/}
  overflow=var/lib/muster/overflow/${record_name%.*}
  mkdir -p "$root/${overflow%/*}" && replace_file "$root/$overflow" "$2" || return
  ln -s "../../$overflow" "$1.$$" && mv -f "$1.$$" "$1"
}

# The old text is read first, because a failed write may leave half a line.
append_to_record() { # PATH LINE
  old_text=$(cat "$1" 2>/dev/null)
  printf '%s\n' "$2" 2>/dev/null >>"$1" || write_record "$1" "${old_text:+$old_text$newline}$2"
}

replace_file() { # PATH TEXT
  if printf '%s\n' "$2" >"$1.$$" && mv -f "$1.$$" "$1"; then return 0; fi
  rm -f "$1.$$"
  return 1
}

# Treats texts as sets of words.

newline='
'

has_word() { # TEXT WORD
  case " $1 " in *[[:space:]]"$2"[[:space:]]*) ;; *) return 1 ;; esac
}

# Prints the other words in one line, each of them once.
without() { # UNWANTED WORDS
  kept='' all_words=$2
  # A pattern with plain blanks is much faster than that of `has_word`, and a site may have hundreds of units.
  # shellcheck disable=SC2086
  set -- $1
  unwanted=" $*"
  for candidate in $all_words; do
    case "$unwanted$kept " in *" $candidate "*) ;; *) kept="$kept $candidate" ;; esac
  done
  printf '%s\n' "${kept# }"
}

only() { # WANTED WORDS
  without "$(without "$1" "$2")" "$2"
}

# Treats texts as sets of words.

newline='
'

has_word() { # TEXT WORD
  case " $1 " in *[[:space:]]"$2"[[:space:]]*) ;; *) return 1 ;; esac
}

# Prints the other words in one line, each of them once.
without() { # UNWANTED WORDS
  kept=
  for candidate in $2; do
    has_word "$1 $kept" "$candidate" || kept="$kept $candidate"
  done
  printf '%s\n' "${kept# }"
}

only() { # WANTED WORDS
  without "$(without "$1" "$2")" "$2"
}

# awk -f apply_edit.awk EDIT FILE: prints FILE as a diff block of a document changes it. EDIT has lines
# that begin with " ", "-" or "+", and no line numbers, so the old lines must occur exactly once.
NR == FNR {
  mark = substr($0, 1, 1)
  if (mark != "+") before = before "\n" substr($0, 2)
  if (mark != "-") after = after "\n" substr($0, 2)
  next
}
{ text = text "\n" $0 }
END {
  text = text "\n"
  at = index(text, before "\n")
  if (at == 0 || index(substr(text, at + 1), before "\n") > 0) exit 1
  printf "%s", substr(substr(text, 1, at - 1) after substr(text, at + length(before)), 2)
}

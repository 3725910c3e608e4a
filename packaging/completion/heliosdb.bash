# Completes commands and options of heliosdb; what there is, the program itself is asked.

_heliosdb() {
  local cur prev words cword
  _init_completion || return
  local command=${words[1]}
  if [ "$cword" -eq 1 ]; then
    local commands
    commands=$("$1" --help 2>/dev/null | sed -n '/^Subcommands:/,$ s/^  \([a-z]*\) .*/\1/p')
    COMPREPLY=($(compgen -W "$commands --help --version" -- "$cur"))
    return
  fi
  case $prev in
    --data-dir | --socket-dir | --pg-bin) _filedir -d; return ;;
    --config | --*-file | -f | --file | -o | --output) _filedir; return ;;
    --auth) COMPREPLY=($(compgen -W "scram trust" -- "$cur")); return ;;
    --tls) COMPREPLY=($(compgen -W "on off required" -- "$cur")); return ;;
    --unlogged | --large-objects) COMPREPLY=($(compgen -W "copy skip" -- "$cur")); return ;;
    --log-level) COMPREPLY=($(compgen -W "debug info warning error" -- "$cur")); return ;;
    --log-format) COMPREPLY=($(compgen -W "text json" -- "$cur")); return ;;
  esac
  if [[ $cur == -* ]]; then
    local options
    options=$("$1" "$command" --help 2>/dev/null | grep -oE -- '(^| )--[a-z][a-z-]+=?')
    COMPREPLY=($(compgen -W "$options" -- "$cur"))
    [[ ${COMPREPLY-} == *= ]] && compopt -o nospace
    return
  fi
  _filedir
}
complete -F _heliosdb heliosdb

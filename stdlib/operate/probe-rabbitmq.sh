# shellcheck shell=sh
# Runs beside a broker. Evaluates the Erlang function $3 in the node $1, with the content of the definitions file $2.
export HOME=/var/lib/rabbitmq ERL_CRASH_DUMP_SECONDS=0
# Erlang would create a missing cookie.
[ -r "$HOME/.erlang.cookie" ] || { echo 'cannot read the Erlang cookie'; exit 1; }
# shellcheck source=/dev/null
[ ! -r /etc/rabbitmq/rabbitmq-env.conf ] || . /etc/rabbitmq/rabbitmq-env.conf
code="io:put_chars(($3)(\"$(base64 <"$2" | tr -d '\n')\"))."
silent() { echo 'the node does not answer Erlang calls'; exit 1; }

# erl_call starts no VM. It cannot use TLS, and has these options since Erlang 24.
if [ -z "${CTL_ERL_ARGS-}" ]; then
    beside=$(readlink -f "$(command -v erl)")
    lines=$(printf '%s\n' "$code" | timeout 8 "${beside%/*}/erl_call" -sname "$1" -R -e -fetch_stdout -no_result_term 2>/dev/null)
    case $?:$lines in
        '0:{"'*) printf '%s\n' "$lines"; exit ;;
        124:* | 143:*) silent ;;
    esac
fi

# A bare VM takes a third of the time of rabbitmqctl. The broker never frees the name of a node, so there are only 1000.
# shellcheck disable=SC2086  # the options for TLS
printf '%s\n' "$code" | erl +S 1:1 +SDcpu 1:1 +SDio 1 +P 1024 +Q 1024 +sbwt none +sbwtdcpu none +sbwtdio none -noshell \
    -boot no_dot_erlang -hidden -start_epmd false -dist_listen false -sname "hacc-probe-$(($$ % 1000))@localhost" ${CTL_ERL_ARGS-} -eval '
    Node = list_to_atom(hd(init:get_plain_arguments())),
    io:setopts([{encoding, unicode}]),
    Read = fun Read() -> case io:get_line("") of eof -> []; Line -> Line ++ Read() end end,
    halt(case rpc:call(Node, erl_eval, eval_str, [Read()], 12000) of {ok, ok} -> 0; _ -> 1 end).' -extra "$1" || silent

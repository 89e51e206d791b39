# shellcheck shell=sh
# Runs beside a Consul server; $1 is its HTTP port. Prints its release and role, and on the leader the state of each server.
set -e
api=http://127.0.0.1:$1/v1
own=$(curl -fsS --noproxy '*' --max-time 4 "$api/agent/self")
own=$(printf '%s' "$own" | jq -r '"self \(.Config.Version) \(.Stats.raft.state)"')
echo "$own"
[ "${own##* }" = Leader ] || exit 0
# Without -f: the status is 429 if a server is not healthy.
all=$(curl -sS --noproxy '*' --max-time 4 "$api/operator/autopilot/health")
printf '%s' "$all" | jq -r '"tolerance \(.FailureTolerance)", (.Servers[] | "server \(.Name) \(.Healthy and .Voter)")'

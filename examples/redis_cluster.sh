#!/bin/sh
# Redis Cluster with its default timeouts, for `quorate record redis --search`: docs/searching-your-server.md.
# `node` runs one server with any further options, and `join` makes a master and a replica of each two.
case $1 in
node)
    shift
    exec redis-server --bind 127.0.0.1 --port "${QUORATE_ADDRESS#*:}" --dir "$QUORATE_DATA" \
        --cluster-enabled yes --appendonly yes --appendfsync always "$@"
    ;;
join)
    IFS=,
    exec redis-cli --cluster create $QUORATE_ADDRESSES --cluster-replicas 1 --cluster-yes
    ;;
esac
echo "usage: $0 node|join" >&2
exit 2

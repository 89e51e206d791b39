# shellcheck shell=sh
echo "release $(ledgerctl version)"
if ledgerctl is-writer; then
    printf 'role writer\nprimary\n'
    ledgerctl followers | sed 's/^/replica /'
else
    echo 'role follower'
fi

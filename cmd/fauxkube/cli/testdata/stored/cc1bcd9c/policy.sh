# A policy that gives the answers in NAME.answers, and then starts nothing. It writes the whole exchange to NAME.transcript.
round=0
while read -r message; do
	read -r answer <&3 || answer="{\"round\":$round}"
	printf '> %s\n< %s\n' "$message" "$answer" >&4
	printf '%s\n' "$answer"
	round=$((round + 1))
done 3<"$1.answers" 4>"$1.transcript"

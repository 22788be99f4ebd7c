dates: month-first
submit: queued_at
start: began
end: stopped

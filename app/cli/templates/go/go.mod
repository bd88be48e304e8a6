module example.com/protocol_name

go 1.19

require stampede.invalid/stampede v0.0.0

// A copy of the Go module that ships with `stampede`.
replace stampede.invalid/stampede => ./third_party/stampede

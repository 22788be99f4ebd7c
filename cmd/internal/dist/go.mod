// dist has a module of its own, so that its dependencies do not become those of Fauxkube's users.
module github.com/fauxkube/fauxkube/cmd/internal/dist

go 1.27.0

require github.com/google/go-containerregistry v0.22.1

require (
	github.com/klauspost/compress v1.19.2 // indirect
	github.com/opencontainers/go-digest v1.0.0 // indirect
	github.com/opencontainers/image-spec v1.1.1 // indirect
)

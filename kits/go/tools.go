//go:build quorate_vendor

package quorate

// `go mod vendor` copies what any build tag imports, so that `go run quorate/overlay` works there too.
import _ "quorate/overlay"

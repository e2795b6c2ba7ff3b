// Package private lets the packages of the kit share what its users do not need.
package private

// Linger lets other events come to a *quorate.Node before the calling goroutine goes on.
var Linger func(node any)

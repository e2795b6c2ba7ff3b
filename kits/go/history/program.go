//go:build go1.22

package history

import (
	"cmp"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"reflect"
	"runtime/debug"
	"slices"
	"syscall"
)

// run lets the program search, and answers its requests meanwhile.
func run(model, history any, arguments []string) (holds bool, report string, err error) {
	program, err := exec.LookPath(cmp.Or(os.Getenv("QUORATE_PROGRAM"), "quorate"))
	if err != nil {
		return false, "", fmt.Errorf("%w; docs/your-code.md says how to install it", err)
	}
	folder, err := os.MkdirTemp("", "quorate-")
	if err != nil {
		return false, "", err
	}
	defer os.RemoveAll(folder)
	path := filepath.Join(folder, "history")
	server, err := prepare(reflect.Indirect(reflect.ValueOf(model)), reflect.ValueOf(history), path)
	if err != nil {
		return false, "", err
	}
	ours, theirs, err := socketPair()
	if err != nil {
		return false, "", err
	}
	defer theirs.Close()
	// Nobody waits for this goroutine, because the model may hang.
	go server.serve(ours)
	words := []string{"validate", path, "--hide-folder", folder}
	command := exec.Command(program, slices.Concat(words, arguments, []string{"--", "-"})...)
	command.Stdin = theirs
	output, err := command.CombinedOutput()
	switch command.ProcessState.ExitCode() {
	case 0, 1:
		return err == nil, string(output), nil
	case 3:
		err = ErrUnknown
	}
	return false, "", fmt.Errorf("quorate: %w\n%s", err, output)
}

// prepare writes the file of the history, and returns the server for its operations.
func prepare(model, history reflect.Value, path string) (_ *server, err error) {
	defer func() {
		if cause := recover(); cause != nil {
			err = fmt.Errorf("the model or its Partition does not fit the history: %v\n%s", cause, debug.Stack())
		}
	}()
	own, err := modelOf(model)
	if err != nil {
		return nil, err
	}
	partitions, err := partitionsOf(model, history)
	if err != nil {
		return nil, err
	}
	calls, file, err := numbered(partitions)
	if err != nil {
		return nil, err
	}
	if fieldsOf(history, "Call") == nil {
		// Events have no times. This header comes last, so that the lines count the operations.
		file = append(file, `{"schema":1,"clock":"order"}`...)
	}
	return newServer(own, calls, len(partitions) > 1), os.WriteFile(path, file, 0o600)
}

func socketPair() (ours, theirs *os.File, err error) {
	// Keeps the processes of parallel tests from inheriting the sockets.
	syscall.ForkLock.RLock()
	defer syscall.ForkLock.RUnlock()
	pair, err := syscall.Socketpair(syscall.AF_UNIX, syscall.SOCK_STREAM, 0)
	if err != nil {
		return nil, nil, err
	}
	syscall.CloseOnExec(pair[0])
	syscall.CloseOnExec(pair[1])
	return os.NewFile(uintptr(pair[0]), "model"), os.NewFile(uintptr(pair[1]), "quorate"), nil
}

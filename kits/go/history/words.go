//go:build go1.22

package history

import (
	"fmt"
	"reflect"
	"strings"
)

// described falls back on plain words if a description panics. Porcupine needs none for a verdict either.
func described(describe func() string, values ...any) (text string) {
	defer func() {
		if cause := recover(); cause != nil {
			text = fmt.Sprintf("%s (its description panicked: %v)", plain(values...), cause)
		}
	}()
	return describe()
}

func plain(values ...any) string {
	const deepest = 5
	var words []string
	for _, value := range values {
		words = append(words, shown(reflect.ValueOf(value), deepest))
	}
	return strings.Join(words, " -> ")
}

// shown is like %+v, but follows pointers, which often hold optional results.
func shown(value reflect.Value, depth int) string {
	var parts []string
	switch kind := value.Kind(); {
	case !value.IsValid():
		return "nil"
	case depth == 0:
		return "…"
	case value.CanInterface() && hasOwnWords(value.Interface()):
	case kind == reflect.Interface || kind == reflect.Pointer:
		return shown(value.Elem(), depth-1)
	case kind == reflect.Struct:
		for index := range value.NumField() {
			parts = append(parts, value.Type().Field(index).Name+":"+shown(value.Field(index), depth-1))
		}
		return "{" + strings.Join(parts, " ") + "}"
	case kind == reflect.Slice:
		for index := range value.Len() {
			parts = append(parts, shown(value.Index(index), depth-1))
		}
		return "[" + strings.Join(parts, " ") + "]"
	}
	return fmt.Sprintf("%+v", value)
}

func hasOwnWords(value any) bool {
	_, isError := value.(error)
	_, isStringer := value.(fmt.Stringer)
	return isError || isStringer
}

//go:build go1.22

package history

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
)

// A call is what the model sees of an operation. Equal ones share their steps.
type call struct {
	input, output any
	partition     int
	isPending     bool
}

// numbered returns the distinct calls, and a file for the program in which their indexes stand for them.
func numbered(partitions [][]Operation) (calls []call, file []byte, err error) {
	type row struct{ client, number, call, end int64 }
	count := 0
	for _, operations := range partitions {
		count += len(operations)
	}
	calls = make([]call, 0, count)
	rows := make([]row, 0, count)
	for partition, operations := range partitions {
		numbers := make(map[call]int, len(operations))
		for _, one := range operations {
			own := call{one.Input, one.Output, partition, one.Return == Pending}
			if one.Call < 0 || !own.isPending && one.Return < one.Call {
				return nil, nil, fmt.Errorf("an operation needs 0 <= Call <= Return, or the Return history.Pending: %+v", one)
			}
			number, _ := intern(numbers, own, len(calls))
			if number == len(calls) {
				calls = append(calls, own)
			}
			rows = append(rows, row{int64(one.ClientId), int64(number), one.Call, max(one.Return, -1)})
		}
	}
	slices.SortFunc(rows, func(one, other row) int { return cmp.Compare(one.call, other.call) })
	file = make([]byte, 0, 100*count)
	for _, row := range rows {
		file = strconv.AppendInt(append(file, `{"ClientId":`...), row.client, 10)
		file = strconv.AppendInt(append(file, `,"Input":`...), row.number, 10)
		file = strconv.AppendInt(append(file, `,"Call":`...), row.call, 10)
		file = strconv.AppendInt(append(file, `,"Output":0,"Return":`...), row.end, 10)
		file = append(file, "}\n"...)
	}
	return calls, file, nil
}

// intern returns the number of a value, which is next if it is new or if == would panic on it.
func intern[K comparable](numbers map[K]int, value K, next int) (number int, isComparable bool) {
	number = next
	defer func() { isComparable = recover() == nil }()
	if known, exists := numbers[value]; exists {
		return known, true
	}
	numbers[value] = next
	return next, true
}

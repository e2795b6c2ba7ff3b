//go:build go1.22

package history

import (
	"context"
	"errors"
	"fmt"
	"reflect"
)

// function returns a field of a model, or nil. It panics if the field has another type.
func function[F any](model reflect.Value, name string) (found F) {
	if field := model.FieldByName(name); field.IsValid() {
		return field.Interface().(F)
	}
	return found
}

// modelOf reads any struct with the fields of a Model.
func modelOf(model reflect.Value) (Model, error) {
	if model.Kind() != reflect.Struct {
		return Model{}, errors.New("the model has to be a struct with the functions Init and Step")
	}
	if _, isNondeterministic := function[any](model, "Init").(func() []any); isNondeterministic {
		return Model{}, errors.New("pass ToModel() of a NondeterministicModel")
	}
	own := Model{
		Init:              function[func() any](model, "Init"),
		Step:              function[func(_, _, _ any) (bool, any)](model, "Step"),
		Equal:             function[func(_, _ any) bool](model, "Equal"),
		DescribeOperation: function[func(_, _ any) string](model, "DescribeOperation"),
		DescribeState:     function[func(any) string](model, "DescribeState"),
	}
	if step := function[func(_ context.Context, _, _, _ any) (bool, any)](model, "StepContext"); step != nil {
		own.Step = func(state, input, output any) (bool, any) { return step(context.Background(), state, input, output) }
	}
	if own.Init == nil || own.Step == nil {
		return own, errors.New("the model needs the functions Init and Step")
	}
	return own, nil
}

// partitionsOf returns the operations of each independent part of a history.
func partitionsOf(model, history reflect.Value) (all [][]Operation, err error) {
	if fields := fieldsOf(history, "Input", "Call", "Output", "Return"); fields != nil {
		for _, part := range split(model.FieldByName("Partition"), history) {
			all = append(all, operationsOf(part, fields))
		}
		return all, nil
	}
	fields := fieldsOf(history, "Kind", "Value", "Id")
	if fields == nil {
		return nil, errors.New("the history has to be a slice of operations or events")
	}
	positions := make(map[eventName]int64, history.Len())
	for position, event := range eventsOf(history, fields) {
		positions[event.eventName] = int64(position)
	}
	for _, part := range split(model.FieldByName("PartitionEvent"), history) {
		operations, err := paired(eventsOf(part, fields), positions)
		if err != nil {
			return nil, err
		}
		all = append(all, operations)
	}
	return all, nil
}

// fieldsOf returns the indexes of these fields in the elements of a slice, or nil if it lacks one.
func fieldsOf(slice reflect.Value, names ...string) (indexes [][]int) {
	if slice.Kind() != reflect.Slice || slice.Type().Elem().Kind() != reflect.Struct {
		return nil
	}
	for _, name := range names {
		field, exists := slice.Type().Elem().FieldByName(name)
		if !exists {
			return nil
		}
		indexes = append(indexes, field.Index)
	}
	return indexes
}

// clientsOf returns the ClientId of each element of a slice. Early versions of Porcupine have none.
func clientsOf(slice reflect.Value) []int {
	all := make([]int, slice.Len())
	if fields := fieldsOf(slice, "ClientId"); fields != nil {
		for index := range all {
			all[index] = int(slice.Index(index).FieldByIndex(fields[0]).Int())
		}
	}
	return all
}

func split(partition, history reflect.Value) (parts []reflect.Value) {
	if !partition.IsValid() || partition.IsNil() {
		return []reflect.Value{history}
	}
	all := partition.Call([]reflect.Value{history})[0]
	for index := range all.Len() {
		parts = append(parts, all.Index(index))
	}
	return parts
}

func operationsOf(slice reflect.Value, fields [][]int) []Operation {
	all := make([]Operation, slice.Len())
	for index, client := range clientsOf(slice) {
		field := func(number int) reflect.Value { return slice.Index(index).FieldByIndex(fields[number]) }
		all[index] = Operation{client, field(0).Interface(), field(1).Int(), field(2).Interface(), field(3).Int()}
	}
	return all
}

type eventName struct {
	isReturn bool
	id       int64
}

type event struct {
	eventName
	client int
	value  any
}

func eventsOf(slice reflect.Value, fields [][]int) []event {
	all := make([]event, slice.Len())
	for index, client := range clientsOf(slice) {
		field := func(number int) reflect.Value { return slice.Index(index).FieldByIndex(fields[number]) }
		id := field(2).Convert(reflect.TypeFor[int64]()).Int()
		all[index] = event{eventName{field(0).Bool(), id}, client, field(1).Interface()}
	}
	return all
}

// paired joins calls with their returns. The positions in the whole history let the page show all parts on one axis.
func paired(events []event, positions map[eventName]int64) (all []Operation, err error) {
	open := map[int64]int{}
	time := int64(-1)
	for _, event := range events {
		time = max(time+1, positions[event.eventName])
		switch index, isOpen := open[event.id]; {
		case event.isReturn && isOpen:
			all[index].Output, all[index].Return = event.value, time
			delete(open, event.id)
		case event.isReturn:
			return nil, fmt.Errorf("the return with the Id %d has no call before it", event.id)
		case isOpen:
			return nil, fmt.Errorf("two calls have the Id %d", event.id)
		default:
			open[event.id] = len(all)
			all = append(all, Operation{ClientId: event.client, Input: event.value, Call: time, Return: Pending})
		}
	}
	return all, nil
}

package kvorum_test

import (
	"fmt"
	"go/ast"
	"go/build"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"slices"
	"strings"
	"sync"
)

// declaredAPI reads the sources of the package, and returns lines of the form "name: description"
// for its exported members.
var declaredAPI = sync.OnceValue(func() (lines []string) {
	scope := checkedPackage().Scope()
	for _, name := range scope.Names() {
		if token.IsExported(name) {
			lines = append(lines, describeObject(scope.Lookup(name))...)
		}
	}
	slices.Sort(lines)
	return slices.Compact(lines)
})

func checkedPackage() *types.Package {
	positions := token.NewFileSet()
	var files []*ast.File
	for _, name := range must(build.ImportDir(".", 0)).GoFiles {
		file := must(parser.ParseFile(positions, name, nil, parser.SkipObjectResolution))
		ast.Inspect(file, func(node ast.Node) bool {
			if function, ok := node.(*ast.FuncType); ok {
				removeNames(function.Params)
				removeNames(function.Results)
			}
			return true
		})
		files = append(files, file)
	}
	config := types.Config{Importer: importer.Default(), IgnoreFuncBodies: true}
	return must(config.Check("kvorum", positions, files, nil))
}

// removeNames turns (a, b int) into (int, int), because a caller can't depend on these names.
func removeNames(list *ast.FieldList) {
	if list == nil {
		return
	}
	var unnamed []*ast.Field
	for _, field := range list.List {
		for range max(1, len(field.Names)) {
			unnamed = append(unnamed, &ast.Field{Type: field.Type})
		}
	}
	list.List = unnamed
}

func describeObject(object types.Object) []string {
	name, text := object.Name(), typeText(object.Type())
	switch object := object.(type) {
	case *types.Const:
		return []string{fmt.Sprintf("%s: const %s = %s", name, text, object.Val().ExactString())}
	case *types.Var:
		return []string{name + ": var " + text}
	case *types.TypeName:
		return slices.Concat(describeType(object), describeFields(name, object.Type()), describeMethods(name, object.Type()))
	default: // a function
		return []string{name + ": " + text}
	}
}

func describeType(object *types.TypeName) []string {
	name, t := object.Name(), object.Type()
	declaration := name + ": type " + typeText(t) + " "
	if object.IsAlias() {
		return []string{declaration + "= " + typeText(types.Unalias(t))}
	}
	switch underlying := t.Underlying().(type) {
	case *types.Struct:
		// Programs may use == on a struct that they hold by value. A new field that is a slice, even an
		// unexported field, would break them. Programs hold a struct with pointer methods by pointer.
		if types.Comparable(t) && types.NewMethodSet(t).Len() == types.NewMethodSet(types.NewPointer(t)).Len() {
			return []string{declaration + "struct", name + ": comparable"}
		}
		return []string{declaration + "struct"}
	case *types.Interface:
		// A new method breaks the programs that implement the interface. One line names all methods, so
		// a new method changes that line, and can't be recorded as an addition.
		var methods []string
		for method := range underlying.Methods() {
			methods = append(methods, method.Name())
		}
		return []string{declaration + "interface", fmt.Sprintf("%s: implemented by %v", name, methods)}
	default:
		return []string{declaration + typeText(underlying)}
	}
}

// describeFields includes the fields that are promoted from embedded structs.
func describeFields(name string, t types.Type) (lines []string) {
	for _, candidate := range fieldNames(t, map[*types.Struct]bool{}) {
		found, _, _ := types.LookupFieldOrMethod(t, true, nil, candidate)
		if field, ok := found.(*types.Var); ok && field.Exported() {
			kind := "field"
			if field.Embedded() {
				kind = "embedded field"
			}
			if !isOwnField(t, field) { // a struct literal can't set a promoted field
				kind = "promoted " + kind
			}
			lines = append(lines, fmt.Sprintf("%s.%s: %s %s", name, candidate, kind, typeText(field.Type())))
		}
	}
	return lines
}

func fieldNames(t types.Type, seen map[*types.Struct]bool) (names []string) {
	switch t := t.Underlying().(type) {
	case *types.Pointer:
		return fieldNames(t.Elem(), seen)
	case *types.Struct:
		if seen[t] {
			return nil
		}
		seen[t] = true
		for field := range t.Fields() {
			names = append(names, field.Name())
			if field.Embedded() {
				names = append(names, fieldNames(field.Type(), seen)...)
			}
		}
	}
	return names
}

func isOwnField(t types.Type, field *types.Var) bool {
	structure, ok := t.Underlying().(*types.Struct)
	return ok && slices.Contains(slices.Collect(structure.Fields()), field)
}

// describeMethods includes promoted methods, and the methods of an interface.
func describeMethods(name string, t types.Type) (lines []string) {
	ofValue, ofPointer := types.NewMethodSet(t), types.NewMethodSet(types.NewPointer(t))
	for _, selection := range slices.AppendSeq(slices.Collect(ofValue.Methods()), ofPointer.Methods()) {
		if method := selection.Obj(); method.Exported() {
			receiver := name
			if ofValue.Lookup(nil, method.Name()) == nil {
				receiver = "*" + name
			}
			signature := strings.TrimPrefix(typeText(method.Type()), "func")
			lines = append(lines, fmt.Sprintf("%s.%s: func (%s) %[2]s%[4]s", name, method.Name(), receiver, signature))
		}
	}
	return lines
}

func typeText(t types.Type) string {
	return types.TypeString(t, func(other *types.Package) string {
		if other.Path() == "kvorum" {
			return ""
		}
		return other.Path()
	})
}

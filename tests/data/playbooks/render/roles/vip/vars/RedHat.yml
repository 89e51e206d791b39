interval: 1
package: rpm

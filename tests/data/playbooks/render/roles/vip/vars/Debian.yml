interval: 1
package: deb
